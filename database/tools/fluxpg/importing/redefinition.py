"""Repeats here what has changed in the source's schema: drops those objects with all that needs them, and makes them anew."""
import re
from collections import defaultdict
from collections.abc import Collection, Iterable

import psycopg2

from ..common.errors import Failed
from ..common.session import Session
from .errors import first_error
from .schema import Entry

RELATIONS = ("TABLE", "VIEW", "MATERIALIZED VIEW", "FOREIGN TABLE")
OF_ONE_TABLE = ("CONSTRAINT", "CHECK CONSTRAINT", "INDEX")
AFTER_ROWS = (*OF_ONE_TABLE, "INDEX ATTACH", "FK CONSTRAINT", "STATISTICS", "RULE", "TRIGGER", "POLICY", "ROW SECURITY", "EVENT TRIGGER")
GIVEN = "unnest(%s::oid[], %s::oid[]) given (class, id), pg_identify_object(class, id, 0)"
DROP = f"""
SELECT CASE class
  WHEN 'pg_constraint'::regclass THEN (SELECT CASE conrelid WHEN 0 THEN 'ALTER DOMAIN ' || contypid::regtype
    ELSE 'ALTER TABLE ' || conrelid::regclass END || ' DROP CONSTRAINT ' || quote_ident(conname) FROM pg_constraint WHERE oid = id)
  WHEN 'pg_attrdef'::regclass THEN (SELECT format('ALTER TABLE ONLY %%s ALTER %%I DROP DEFAULT', adrelid::regclass, attname)
    FROM pg_attrdef a JOIN pg_attribute ON (attrelid, attnum) = (adrelid, adnum) WHERE a.oid = id)
  ELSE 'DROP ' || translate(replace(type, 'statistics object', 'statistics'), '-', ' ') || ' ' || identity END
FROM {GIVEN} WHERE identity IS NOT NULL"""
NAME = r'"[^"]*"|[^"]'


def _reversed_grants(text: str) -> list[str]:
    """Grants of other grantors go with the owner's."""
    own = re.sub(r"(?s)SET SESSION AUTHORIZATION .*?RESET SESSION AUTHORIZATION;", "", text)
    statement = rf"((?:ALTER DEFAULT (?:{NAME})*? )?)(GRANT|REVOKE) ((?:{NAME})*?) (?:TO|FROM) ((?:{NAME})*?)(?: WITH GRANT OPTION)?;\s*"
    return [f"{front}REVOKE {what} FROM {role} CASCADE" if verb == "GRANT" else f"{front}GRANT {what} TO {role}"
            for front, verb, what, role in reversed(re.findall(statement, own.strip()))]


def opposite(entry: Entry) -> list[str]:
    """Of what is no object of its own."""
    if entry.kind in ("ACL", "DEFAULT ACL"):
        return _reversed_grants(entry.text)
    word, instead = {"COMMENT": ("IS", "IS NULL"), "ROW SECURITY": ("ENABLE", "DISABLE ROW LEVEL SECURITY"),
                     "SEQUENCE OWNED BY": ("OWNED", "OWNED BY NONE")}.get(entry.kind, ("", ""))
    found = word and re.match(rf"(?:{NAME})*? (?={word} )", entry.text)
    return [found[0] + instead] if found else []


def _is_object(entry: Entry) -> bool:
    return entry.address[0] != 0 and entry.kind != "DEFAULT ACL"


class Redefinition:
    """Runs in one transaction. Nothing is dropped with CASCADE, which could take a column out of a table that stays."""

    def __init__(self, target: Session, theirs: list[Entry], ours: list[Entry], changed: Collection[str], encoding: str,
                 renamed: Collection[str]) -> None:
        self.target, self.theirs, self.ours, self.encoding = target, theirs, ours, encoding
        self.error: Exception | None = None
        self.needed_by: dict[int, list[Entry]] = defaultdict(list)
        for entry in ours:
            for number in entry.needs:
                self.needed_by[number].append(entry)
        there, here = ({(entry.key, entry.text) for entry in entries if entry.key in changed} for entries in (theirs, ours))
        # The others were changed here by hand. The name of a role that was renamed means another one here.
        self.keys = {key for key, text in there ^ here}
        self.keys |= {key for key, text in there if any(re.search(rf"\b{re.escape(role)}\b", text) for role in renamed)}
        # Default privileges would apply to all that is made anew.
        self.keys |= {entry.key for entry in theirs + ours if entry.kind == "DEFAULT ACL"}

    def _with_dependents(self, entries: Iterable[Entry]) -> list[Entry]:
        numbers, waiting = set(), list(entries)
        while waiting:
            if (entry := waiting.pop()).number not in numbers:
                numbers.add(entry.number)
                waiting += self.needed_by[entry.number]
        return [entry for entry in reversed(self.ours) if entry.number in numbers]

    def _existing(self, entries: list[Entry]) -> list[Entry]:
        found = set(self.target.rows(f"SELECT class, id FROM {GIVEN} WHERE identity IS NOT NULL", [each.address[0] for each in entries],
                                     [each.address[1] for each in entries]))
        return [entry for entry in entries if entry.address in found]

    def _drop(self, entries: list[Entry]) -> list[Entry]:
        """Returns those that are left."""
        doomed = self._with_dependents(entries)
        for entry in doomed:
            for statement in opposite(entry):
                self.target.attempt(statement)  # its object may be gone
        self.keys |= {entry.key for entry in doomed}
        left = [entry for entry in doomed if _is_object(entry)]
        while left:
            for entry in left:
                if statement := self.target.value(DROP, [entry.address[0]], [entry.address[1]]):
                    self.error = self.target.attempt(statement) or self.error
            before, left = left, self._existing(left)
            if left == before:
                break
        return left

    def drop(self, schemas: Collection[str]) -> None:
        """`schemas` are those of the source, which only change their owners."""
        partitions = {entry.name for entry in self.ours if entry.key in self.keys and entry.kind == "TABLE ATTACH"}
        changed = [entry for entry in self.ours if (entry.key in self.keys or (entry.kind in RELATIONS and entry.name in partitions))
                   and not (entry.kind == "SCHEMA" and entry.name in schemas)]
        if left := self._drop(changed):  # such as the sequence of an identity column, which goes only with its table
            needed = {number for entry in left for number in entry.needs}
            if left := self._drop(left + [entry for entry in self.ours if entry.number in needed and entry.kind in RELATIONS]):
                raise Failed(f"the {left[0].key} has changed, and cannot be dropped here ({first_error(str(self.error))}): "
                             "drop it with `psql -U postgres` in this container")
        objects = [entry for entry in self.ours if _is_object(entry)]
        kept = {entry.number for entry in self._existing(objects)}
        gone = {entry.number for entry in objects} - kept
        self.keys |= {entry.key for entry in self.ours if entry.number in gone or (not _is_object(entry) and gone & set(entry.needs))}
        # What belongs to a new object may have an old name.
        made = {entry.number for entry in self.theirs if entry.key in self.keys and _is_object(entry) and entry.kind != "SCHEMA"}
        self.keys |= {entry.key for entry in self.theirs if not _is_object(entry) and made & set(entry.needs)}

    def parts(self) -> tuple[list[Entry], list[Entry]]:
        """What is made before the rows are copied, and what afterwards."""
        end = next((at for at, entry in enumerate(self.theirs) if entry.kind in AFTER_ROWS), len(self.theirs))
        before, after = ([entry for entry in part if entry.key in self.keys and entry.kind != "SCHEMA"]
                         for part in (self.theirs[:end], self.theirs[end:]))
        # A partition gets its own indexes first. Otherwise it would get those of its parent, under other names.
        attached = [entry for entry in before if entry.kind == "TABLE ATTACH"]
        own = next((at for at, entry in enumerate(after) if entry.kind not in OF_ONE_TABLE), len(after))
        defaults = [entry for entry in before + after if entry.kind == "DEFAULT ACL"]
        return ([entry for entry in before if entry.kind not in ("TABLE ATTACH", "DEFAULT ACL")],
                [entry for entry in after[:own] + attached + after[own:] if entry.kind != "DEFAULT ACL"] + defaults)

    def make(self, entries: list[Entry], pins: dict[int, tuple[str, str]]) -> None:
        for entry in entries:
            try:
                # pg_dump names everything in full.
                self.target.rows("SET LOCAL search_path = ''; SET LOCAL check_function_bodies = off")
                written = entry.text.encode(errors="surrogateescape")
                self.target.rows(self.target.value("SELECT convert_from(%s, %s)", written, self.encoding))
            except psycopg2.DatabaseError as error:
                raise Failed(f"the {entry.key} cannot be made here: {first_error(str(error))}") from None
            if entry.kind == "FUNCTION" and (pin := pins.get(entry.address[1])):
                self.target.rows("ALTER ROUTINE {} SET search_path = {}".format(*pin))
        self.target.rows("SET LOCAL search_path = pg_catalog")

    def make_schemas(self, owners: dict[str, str]) -> None:
        ours = self.target.pairs("SELECT nspname, nspowner::regrole::text FROM pg_namespace")
        for name, owner in owners.items():
            if ours.get(name) != owner:
                schema = self.target.identifier(name)
                self.target.rows(f"CREATE SCHEMA IF NOT EXISTS {schema}; ALTER SCHEMA {schema} OWNER TO {owner}")
