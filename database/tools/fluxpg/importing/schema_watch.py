"""Tells whether the source's schema is still the one that this database has, and makes it so."""
import contextlib
import json
import tempfile
from collections.abc import Iterator
from pathlib import Path

from ..common import catalog, pinning
from ..common.errors import Failed
from ..common.session import Session
from ..common.text import some
from . import following, incomplete, lookups, old_records, publisher, record, schema, source
from .arguments import Address
from .carried_settings import Settings
from .node import Node
from .record import Record
from .redefinition import Redefinition
from .roles import Roles, is_reserved
from .tables import Pair

MEMBERSHIPS = "the memberships of roles"
SCHEMAS = (f"SELECT nspname, {catalog.role('nspowner')} FROM pg_namespace n WHERE {catalog.USERS} "
           f"AND {catalog.not_of_extension('pg_namespace', 'n.oid')}")
ROLES = "SELECT rolname FROM pg_roles WHERE rolname !~ '^pg_'"


class SchemaWatch:
    def __init__(self, node: Node, address: Address, imported: Record) -> None:
        self.node, self.address, self.imported = node, address, imported
        self.version = ""
        self.theirs: list[schema.Entry] = []
        self.now: dict[str, str] = {}
        self.had: dict[str, str] = {}

    def _entries(self, session: Session, options: list[str], environment: dict[str, str]) -> list[schema.Entry]:
        with tempfile.TemporaryDirectory() as folder:
            schema.dump(self.node.programs, Path(folder, "schema"), session, options, environment)
            return schema.read(self.node.programs, Path(folder, "schema"))

    def changes(self, pair: Pair) -> list[str]:
        """In the source's transaction. It dumps the schema only if a catalog was written to."""
        origin = pair.origin
        if self.version != (version := origin.value(origin.value(catalog.SCHEMA_VERSION))):
            options = [f"--snapshot={origin.value('SELECT pg_export_snapshot()')}", f"--dbname={self.address.url}"]
            self.theirs = self._entries(origin, options, {"PGPASSWORD": self.address.password})
            digests = schema.digests(old_records.as_digested(self.theirs, self.imported.is_exact))
            self.now = {**digests, MEMBERSHIPS: json.dumps(origin.rows(catalog.MEMBERSHIPS))}
            self.version = version
        self.had = {**self._at_copy(), **pair.target.note(record.SCHEMA_ROLE)}
        new_roles = set(origin.column(ROLES)) - set(pair.target.column(ROLES)) - self.imported.renamed.keys()
        return (sorted(key for key in self.now.keys() | self.had.keys() if self.now.get(key, "") != self.had.get(key, ""))
                + sorted(f"role {name}" for name in new_roles if not is_reserved(name)))

    def _at_copy(self) -> dict[str, str]:
        return {**self.imported.schema, MEMBERSHIPS: json.dumps(self.imported.memberships)}

    def require_same(self, pair: Pair) -> None:
        if changed := self.changes(pair):
            raise Failed(f"the source's schema has changed since the copy: {some(changed)}. Add --accept-schema to repeat that here")

    @contextlib.contextmanager
    def repeating(self, pair: Pair, changed: list[str], notes: list[str]) -> Iterator[None]:
        """One transaction here. The block copies the rows."""
        origin, target = pair.origin, pair.target
        ours = [entry for entry in self._entries(target, [], self.node.environment(self.imported.database))
                if lookups.PREFIX not in entry.name]
        work = Redefinition(target, self.theirs, ours, set(changed), schema.encoding(origin), self.imported.renamed)
        roles = Roles(origin, source.examine(origin).owner, self.node.user, notes, self.address.password, self.imported.renamed)
        owners, pins = origin.pairs(SCHEMAS), pinning.Functions(origin).pins(Settings(origin, []).search_path())
        with target.transaction():
            work.drop(owners)
            before, after = work.parts()
            with roles.as_in_source(target, json.loads(self.had[MEMBERSHIPS])):
                work.make_schemas(owners)
                work.make(before, pins)
                pinning.pin(target, pins.values())  # also one that is older than its first use
                yield
                made = {entry.address[1] for entry in before if entry.kind == "TABLE"}
                lookups.create(target, [name for name, oid in origin.rows(catalog.KEYLESS) if oid in made])
                work.make(after, {})
            following.add_tables(target, publisher.published(origin, self.imported.slot))
            incomplete.add(target, notes)  # with the new roles, because a later run would no longer find them new
            at_copy = self._at_copy()
            target.set_note(record.SCHEMA_ROLE, {key: self.now.get(key, "") for key in self.now.keys() | at_copy.keys()
                                                 if self.now.get(key) != at_copy.get(key)})
        notes.append(f"Recreated or dropped, because the source's schema had changed: {some(changed)}.")
