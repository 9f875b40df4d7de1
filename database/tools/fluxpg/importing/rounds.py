"""Takes the subscription's place. Each round makes this database equal to one snapshot of the source.

The first one compares the checksums of all tables. Later ones copy the changed rows by their keys, and compare only those tables
that could change in another way.
"""
import contextlib
import time
from collections.abc import Iterator

import psycopg2

from ..common import catalog, checks
from ..common.errors import Failed
from ..common.session import Session
from ..common.text import some
from . import arrival, following, large_objects, publisher, rows, tables, views
from .errors import first_error
from .node import Node, open_source
from .record import SUBSCRIPTION, Record
from .schema_watch import SchemaWatch
from .stream import Changes, Stream
from .tables import Pair, Table

TABLES_IN_TRANSACTION = 200  # more could use up the locks here
LARGE_OBJECTS = "large objects"
WRITERS = """SELECT backend_xid::text, 'the process ' || pid FROM pg_stat_activity WHERE datname = current_database()
  AND backend_xid IS NOT NULL AND usesysid IS NOT NULL
UNION ALL SELECT transaction::text, 'the prepared transaction ' || gid FROM pg_prepared_xacts WHERE database = current_database()"""


class Rounds:
    def __init__(self, schema: SchemaWatch, pair: Pair, stream: Stream, accepts_schema: bool) -> None:
        self.schema, self.pair, self.stream, self.accepts_schema = schema, pair, stream, accepts_schema
        self.origin, self.target, self.imported = pair.origin, pair.target, schema.imported
        self.writers = self.origin.pairs(WRITERS)
        self.versions: dict[str, str] = {}
        self.compared = rows.ComparedRows()
        self.by_key = self.objects = self.changed_objects = 0
        self.refreshed: set[str] = set()
        self.view_errors: dict[str, psycopg2.Error] = {}
        self.notes: list[str] = []

    def older_writers(self, patience: float) -> list[str]:
        """Waits for those that ran when the subscription stopped: it may have applied a commit that no snapshot shows yet.

        That lasts only for a moment, unless the commit waits for a standby.
        """
        end = time.monotonic() + patience
        while (left := [who for xid, who in self.origin.pairs(WRITERS).items() if xid in self.writers]) and time.monotonic() < end:
            time.sleep(0.02)
        if patience and not self.origin.value("SHOW synchronous_standby_names"):
            self.writers, left = {}, []
        return left

    @contextlib.contextmanager
    def _snapshot(self) -> Iterator[Changes]:
        try:
            yield self.stream.cut()
        finally:
            if not self.origin.connection.closed:
                self.origin.rows("ROLLBACK")

    def _described(self) -> tuple[list[Table], list[Table], dict[str, str]]:
        """The tables, the materialized views, and a version of all whose changes are not sent."""
        found, filled = tables.described(self.origin, self.imported.slot), tables.described(self.origin, kind="m")
        unsent = self.pair.row_versions([table for table in found + filled if not table.is_published])
        versions = {table.name: table.version + unsent.get(table.name, "") for table in found + filled}
        return found, filled, versions | {LARGE_OBJECTS: large_objects.version(self.origin)}

    def _in_pieces(self, chosen: list[Table]) -> Iterator[list[Table]]:
        return (chosen[start:start + TABLES_IN_TRANSACTION] for start in range(0, len(chosen), TABLES_IN_TRANSACTION))

    def _copy_by_key(self, table: Table, changes: Changes) -> bool:
        key = rows.key_of(self.origin, table)
        if (values := changes.keys(table.oid, key.columns)) is None or not rows.copy_by_key(self.pair, table, key, values):
            return False
        self.by_key += len(values)
        return True

    def _copy(self, found: list[Table], changes: Changes, stale: set[str]) -> set[str]:
        """Returns the tables that it has compared: the `stale` ones, and those that could not be copied by key."""
        if fire := self.target.column(publisher.FIRE_TWICE):
            raise Failed(publisher.FIRES_TWICE.format(some(fire)))
        for piece in self._in_pieces([table for table in found if table.oid in changes.tables]):
            with self.target.transaction(), checks.suspended(self.target):
                stale = stale | {table.name for table in piece if not self._copy_by_key(table, changes)}
        differing = self.compared.compare(self.pair, [table for table in found if table.name in stale])
        for piece in self._in_pieces(differing):
            with self.target.transaction(), checks.suspended(self.target):
                for table in piece:
                    rows.copy_all(self.pair, table)
        self.compared.compare(self.pair, differing)
        self.compared.copied |= {table.name for table in differing}
        self.compared.keep_only(found)
        return stale

    @contextlib.contextmanager
    def _moving_on(self, changes: Changes) -> Iterator[None]:
        """The subscription's position moves with the commit. Only the rows of very many tables are committed earlier."""
        with contextlib.nullcontext() if len(changes.tables) > TABLES_IN_TRANSACTION else self.target.transaction():
            yield
            if self.stream.end:
                self.target.rows("SELECT pg_current_xact_id(), pg_replication_origin_xact_setup('0/0'::pg_lsn + %s, now())",
                                 self.stream.end)

    def _copy_the_rest(self, filled: list[Table], stale: set[str]) -> None:
        if LARGE_OBJECTS in stale:
            self.objects, changed = large_objects.equalize(self.pair, self.imported.renamed)
            self.changed_objects += changed
        ours, theirs = set(self.target.column(catalog.FILLED_VIEWS)), {view.name for view in filled}
        for name in ours & set(self.origin.column(catalog.VIEWS)) - theirs:
            self.target.rows(f"REFRESH MATERIALIZED VIEW {name} WITH NO DATA")
        compared = rows.checksums(self.pair, [view for view in filled if view.name in stale & ours])
        names = (theirs & stale) - {view.name for view, there, here in compared if there == here}
        self.view_errors = {name: error for name, error in self.view_errors.items() if name in theirs - names}
        self.view_errors |= views.refresh(self.target, names)
        self.refreshed |= names

    def run(self) -> None:
        with self._snapshot() as changes:
            if not self.accepts_schema:
                self.schema.require_same(self.pair)
            if changed := self.schema.changes(self.pair) if self.accepts_schema else []:
                self.versions = {}
                self.pair.path = self.origin.value(tables.WIDE_PATH)
            found, filled, versions = self._described()
            stale = {name for name, version in versions.items() if self.versions.get(name) != version}
            with self._moving_on(changes), self.schema.repeating(self.pair, changed, self.notes) if changed else contextlib.nullcontext():
                compared = self._copy(found, changes, stale if changed else set())
            self._copy(found, Changes(), stale - compared)
            self._copy_the_rest(filled, stale)
            if not self.versions:  # all tables were compared
                arrival.set_equal(self.target, self.imported, arrival.versions(self.origin, self.imported.slot))
            self.versions = versions

    def catch_up(self) -> None:
        """Only what the subscription would have applied."""
        with self._snapshot() as changes, self._moving_on(changes):
            self._copy(tables.described(self.origin, self.imported.slot), changes, set())

    def written(self) -> list[str]:
        """What the source has changed since the last round, or is changing. After that, no further round is possible."""
        writers = list(self.origin.pairs(WRITERS).values())
        with self._snapshot() as changes:
            found, _, versions = self._described()
            sent = {*changes.tables, *(table for transaction in self.stream.later for table in transaction.changes.tables)}
            names = {name for name, _ in versions.items() ^ self.versions.items()} | {table.name for table in found if table.oid in sent}
            return sorted(names) + self.schema.changes(self.pair) + [f"by {who}" for who in writers]


def _take_position(target: Session, imported: Record) -> None:
    """A worker of the subscription that is just starting cannot be seen yet, and may take it first."""
    for _ in range(100):
        following.await_stop(None, target, imported)
        error = target.attempt(f"SELECT pg_replication_origin_session_setup('pg_' || oid) FROM pg_subscription WHERE {following.OWN}")
        if error is None:
            return
        time.sleep(0.05)
    raise Failed(f"the subscription does not stop: {first_error(str(error))}")


@contextlib.contextmanager
def started(node: Node, origin: Session, target: Session, imported: Record, accepts_schema: bool) -> Iterator[Rounds]:
    """Afterwards the subscription is disabled, until following.look() or the caller enables it."""
    address = node.source(target)
    target.rows(f"ALTER SUBSCRIPTION {SUBSCRIPTION} DISABLE")
    _take_position(target, imported)
    try:
        following.await_stop(origin, target, imported)
        pair = Pair(origin, target)
        with open_source(address) as marker, contextlib.closing(
                Stream(address, pair, marker, imported.slot, target.value(following.APPLIED) or "0/0")) as stream:
            yield Rounds(SchemaWatch(node, address, imported), pair, stream, accepts_schema)
    finally:
        if not target.connection.closed:
            target.rows("ROLLBACK" if target.in_transaction() else "SELECT")
            target.rows("SELECT pg_replication_origin_session_reset()")
