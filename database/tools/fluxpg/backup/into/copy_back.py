"""`backup copy-back`: copies the rows which a live table lacks from the database that `extract --into` has made.

It compares both sides when it runs, because either can have changed since the extract. All tables are copied in one transaction.
"""
import contextlib
import os
import shlex
import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import psycopg2
from psycopg2.errorcodes import FOREIGN_KEY_VIOLATION

from ...common import owners, partitions, session_settings
from ...common.session import Session
from ...common.text import counted, one_line, printable, some
from .. import postgres
from ..errors import Failed
from ..postgres import Server
from ..settings import NO_TIMEOUTS, Settings
from . import large_objects, matching, triggers
from .matching import Shape

# Values must be printed exactly. All other settings are those of the database, because its triggers and constraints rely on them.
OPTIONS = ("-c extra_float_digits=3 -c role=none -c idle_in_transaction_session_timeout=0 -c standard_conforming_strings=on "
           "-c track_counts=on -c row_security=off")
# As options of the connection, these would hide the cluster's own styles, which the inserts need.
SETS_STYLES = "SET datestyle = ISO; SET intervalstyle = postgres"
# The database's path, behind PostgreSQL's own names.
PATH = ("SET LOCAL search_path TO DEFAULT; SELECT pg_catalog.set_config('search_path', "
        "pg_catalog.concat('pg_catalog, ', pg_catalog.current_setting('search_path'), ', pg_temp'), true)")
LEAVE_OUT = "To leave the triggers and rules out, add --no-triggers to the command"
# Two runs do not see each other's rows, so both would fill a table without a key. The commit of a killed run may still wait for a standby.
RUNS_ALONE = "SELECT pg_catalog.pg_try_advisory_xact_lock(pg_catalog.hashtextextended('fluxpg copy-back', 0))"
# The other tables that a DELETE in these has changed, too.
CASCADES = """SELECT DISTINCT conrelid::regclass::text FROM pg_constraint, (SELECT %s::text[]::regclass[]) copied (tables)
WHERE contype = 'f' AND confdeltype IN ('c', 'n', 'd') AND confrelid = ANY (tables) AND conparentid = 0
  AND conrelid <> ALL (tables) ORDER BY 1"""
NOT_COMPARED = "Not compared: other tables, sequences, and large objects whose number is in a column of another type than oid or lo."


def _word(text: str) -> str:
    """A name of the user's must not control the terminal."""
    if text.isprintable():
        return shlex.quote(text)
    escaped = "".join(letter if letter.isprintable() and letter != "\\" else
                      "".join(f"\\0{byte:03o}" for byte in letter.encode(errors="surrogateescape")) for letter in text)
    return f'"$(printf %b {shlex.quote(escaped)})"'


def command(live: Server, new: str, old: str, tables: list[str]) -> tuple[str, list[str]]:
    """For a shell. Also returns the tables that the database `old` no longer has."""
    if old not in live.databases().values():
        return "", tables
    with live.session(new) as earlier, live.session(old) as present:
        is_there = {table: bool(matching.shape(present, table)) for table in matching.in_order(earlier, tables)}
    options = "".join(f" --table={_word(table)}" for table in is_there if is_there[table])
    return (options and f"fluxpgctl backup copy-back --from={_word(new)} --to={_word(old)}{options}",
            [table for table in is_there if not is_there[table]])


class Table:
    """The earlier rows of one table, in a temporary table of the live database."""

    def __init__(self, number: int, earlier: Shape, present: Shape, condition: str = "") -> None:
        self.condition = condition  # if only some of the earlier rows belong to this table
        self.earlier, self.present, self.staged = earlier, present, f"pg_temp.fluxpg_earlier_{number}"
        self.lost = f"pg_temp.fluxpg_missing_{number}"
        self.count = 0  # of those
        self.stored = ", ".join(column.name for column in present.columns if not column.is_generated)
        self.columns = [column for column in present.columns if present.key or not column.is_generated]  # a key may be generated
        self.listed = ", ".join(column.name for column in present.columns)

    def stage(self, source: Session, target: Session) -> None:
        target.rows(f"CREATE TABLE {self.staged} AS SELECT {self.listed} FROM {self.present.name} LIMIT 0")
        reading, writing = os.pipe()

        def send() -> None:
            with open(writing, "wb") as pipe:
                source.connection.cursor().copy_expert(f"COPY (SELECT {self.listed} FROM {self.earlier.own_rows}) TO STDOUT", pipe)

        with ThreadPoolExecutor(1) as thread, open(reading, "rb") as pipe:
            sent = thread.submit(send)
            target.connection.cursor().copy_expert(f"COPY {self.staged} FROM STDIN", pipe)
            sent.result()  # for the receiver, a sender that fails looks like the end of the rows
        if self.condition:
            target.rows(f"DELETE FROM {self.staged} WHERE NOT ({self.condition})")
        target.rows(f"ANALYZE {self.staged}")

    def _unequal(self, columns: str) -> str:
        """The earlier rows for which the live table has no row with the same values. Equal rows are counted."""
        return (f"(SELECT ROW({columns})::text FROM {self.staged} "
                f"EXCEPT ALL SELECT ROW({columns})::text FROM {self.present.own_rows}) lines (line)")

    def missing(self) -> str:
        """For a FROM clause."""
        if not self.present.key:  # a row that differs only in a generated column must not come back as a second row
            return f"(SELECT (line::{self.lost}).* FROM {self._unequal(self.stored)}) e"
        same_key = " AND ".join(f"t.{name} = e.{name}" for name in self.present.key)
        return f"{self.staged} e WHERE NOT EXISTS (SELECT FROM {self.present.own_rows} t WHERE {same_key})"

    def find_missing(self, target: Session) -> None:
        target.rows(f"CREATE TABLE {self.lost} AS SELECT {self.stored} FROM {self.staged} LIMIT 0")
        target.rows(f"INSERT INTO {self.lost} SELECT {self.stored} FROM {self.missing()}")
        self.count = target.value(f"SELECT count(*) FROM {self.lost}")

    def insert(self, target: Session) -> None:
        if not self.count:
            return
        cursor = target.connection.cursor()
        cursor.execute(f"INSERT INTO {self.present.name} ({self.stored}) OVERRIDING SYSTEM VALUE TABLE {self.lost}")
        if cursor.rowcount != self.count:
            raise Failed(f"a trigger or rule of {printable(self.present.name)} has let only {cursor.rowcount} of {self.count} rows in. "
                         + LEAVE_OUT)

    def require_as_it_was(self, target: Session, written_here: str) -> None:
        """Each missing row is back. A trigger may have changed another one only to its earlier values, as for a counter."""
        def lacking(these: str, among: str, columns: str = self.stored) -> int:
            return int(target.value(f"SELECT count(*) FROM (SELECT ROW({columns})::text FROM {these} "
                                    f"EXCEPT ALL SELECT ROW({columns})::text FROM {among}) lines"))

        written = f"{self.present.own_rows} WHERE {written_here}"
        inserted, deleted = target.rows(triggers.WRITES, [self.present.name])[0]
        if wrong := max(lacking(self.lost, written), lacking(written, self.staged), inserted - self.count, deleted):
            raise Failed(f"triggers or rules would change {counted(wrong, 'row')} of {printable(self.present.name)}. {LEAVE_OUT}")
        for column in self.present.columns:
            if column.is_generated and (wrong := lacking(written, self.staged, f"{self.stored}, {column.name}")):
                raise Failed(f"the generated column {printable(f'{self.present.name}.{column.name}')} would get another value in "
                             f"{counted(wrong, 'row')}. Make its expression, and the settings and tables that it reads, the same in both "
                             "databases: docs/tasks/get-rows-back.md")

    def result(self, target: Session) -> str:
        total = target.value(f"SELECT count(*) FROM {self.staged}")
        unequal = target.value(f"SELECT count(*) FROM {self._unequal(self.listed)}")
        said = (f"{printable(self.present.name)}: copied {counted(self.count, 'row')}. "
                f"The table now has {total - unequal} of its {counted(total, 'earlier row')} with the same values.")
        return said + f" Values differ in {counted(unequal, 'row')} that it already had, for example after an update." * bool(unequal)


class Copy:
    def __init__(self, source: Session, target: Session, new: str, old: str) -> None:
        self.source, self.target, self.new, self.old = source, target, printable(new), printable(old)

    def run(self, typed: list[str], with_large_objects: bool, with_triggers: bool) -> list[str]:
        """Leaves the commit to the caller. Returns what to say after it."""
        if not self.target.value(RUNS_ALONE):
            raise Failed(f"another copy-back into {self.old} has not ended. Run the command again later")
        tables = self._compare(typed)
        names = [table.present.name for table in tables]
        others = self.target.column(CASCADES, names)
        of_others = [f"A DELETE here also changes these tables, which were not copied: {some(others)}. Extract them, too."] * bool(others)
        switches = triggers.switches(self.target, names)
        self.target.rows(PATH)
        # All before the first insert, because a trigger's row must not count as present.
        for table in tables:
            table.stage(self.source, self.target)
            table.find_missing(self.target)
        of_objects = self._settle_large_objects(tables, with_large_objects)
        if with_triggers and switches:
            self._insert_with_triggers(tables)
        else:
            self._insert(tables, switches)
        written_here = triggers.written_here(self.target)
        for table in tables:
            table.require_as_it_was(self.target, written_here)
        if changed := self.target.column(triggers.ELSEWHERE, names):
            of_others.append(f"Triggers have also written to: {some(changed)}.")
        return [f"The columns have the same names and types in {self.new} and {self.old}.",
                *(table.result(self.target) for table in tables), *of_objects, *of_others, NOT_COMPARED]

    def _insert(self, tables: list[Table], left_out: list[triggers.Switch]) -> None:
        for switch in left_out:
            self.target.rows(switch.off)
        self.target.rows("SET LOCAL search_path = pg_catalog, pg_temp")
        session_settings.adopt(self.target)  # generated columns and indexes must get the values that the application would give them
        self.target.rows("SET LOCAL search_path TO DEFAULT; SET CONSTRAINTS ALL DEFERRED")
        for table in tables:
            table.insert(self.target)
        self.target.rows("SET CONSTRAINTS ALL IMMEDIATE; SET LOCAL search_path = pg_catalog, pg_temp")
        self.target.rows(SETS_STYLES)
        for switch in left_out:
            self.target.rows(switch.on)

    def _insert_with_triggers(self, tables: list[Table]) -> None:
        try:
            self._insert(tables, [])
        except psycopg2.Error as error:
            if error.pgcode == FOREIGN_KEY_VIOLATION and not error.diag.context:
                raise
            raise Failed(f"{_reason(error)}. {LEAVE_OUT}") from None

    def _resolve(self, typed: str) -> str:
        self.source.rows("SET LOCAL search_path = public")
        number = self.source.value("SELECT oid FROM pg_class WHERE oid = to_regclass(%s) AND relkind IN ('r', 'p')", typed)
        self.source.rows("SET LOCAL search_path = pg_catalog")
        if not number:
            raise Failed(f"{self.new} has no table {printable(typed)}. Write its name as in SQL, with the schema")
        return str(self.source.value("SELECT %s::oid::regclass::text", number))

    def _compare(self, typed: list[str]) -> list[Table]:
        self.target.rows("SET LOCAL search_path = pg_catalog")
        tables, differences = [], []
        for number, name in enumerate(matching.in_order(self.source, list(map(self._resolve, typed)))):
            self.source.rows(f"LOCK TABLE ONLY {name} IN ACCESS SHARE MODE")  # so that the comparison stays true
            if matching.shape(self.target, name):
                self.target.rows(f"LOCK TABLE ONLY {name} IN ROW EXCLUSIVE MODE")
            earlier, present = matching.shape(self.source, name), matching.shape(self.target, name)
            if earlier and present:
                differences += matching.differences(earlier, present, self.new, self.old)
                tables.append(self._table(number, earlier, present))
            else:
                differences.append(f"the table {printable(name)} is only in {self.new}")
        if differences:
            raise Failed(f"{'; '.join(differences)}. Change {self.new} until it matches, and run the command again")
        return tables

    def _table(self, number: int, earlier: Shape, present: Shape) -> Table:
        """The earlier rows of a partition may be in its siblings. Only the live database can tell which they are."""
        ancestor = partitions.reshuffled_ancestor(self.source, earlier.name)
        if not ancestor:
            return Table(number, earlier, present)
        if partitions.reshuffled_ancestor(self.target, present.name) != ancestor:
            raise Failed(printable(f"{present.name} is no longer a partition of {ancestor} in {self.old}, so its earlier rows cannot be "
                                   "told from those of the other partitions. Attach it again, or use extract without --into"))
        return Table(number, earlier._replace(own_rows=ancestor), present, partitions.condition(self.target, present.name))

    def _settle_large_objects(self, tables: list[Table], may_copy: bool) -> list[str]:
        named = {number for table in tables for number in large_objects.referred_to(self.target, table.missing(), table.columns)}
        needed = large_objects.existing(self.source, named)
        lost = needed - large_objects.existing(self.target, needed)
        if other := [str(number) for number in sorted(needed - lost) if not large_objects.are_equal(self.source, self.target, number)]:
            raise Failed(f"the rows refer to large objects that have other contents in {self.old}: {some(other)}. To accept those "
                         f"contents, remove these objects from {self.new} with lo_unlink, and run the command again")
        if lost and not may_copy:
            raise Failed(f"the rows refer to large objects that {self.old} lacks: {some(list(map(str, sorted(lost))))}. "
                         "To copy those, too, add --large-objects to the command")
        for number in lost:
            large_objects.copy(self.source, self.target, number)
        said = (f"The copied rows refer to {counted(len(needed), 'large object')}: {len(lost)} copied, "
                f"and {len(needed - lost)} found with the same contents.")
        return [said] if needed else []


@contextlib.contextmanager
def _transaction(live: Server, database: str) -> Iterator[Session]:
    """It is rolled back, unless the block commits."""
    options = f"{NO_TIMEOUTS} {OPTIONS} -c event_triggers=off"
    with Session(host=live.host, port=live.port, user="postgres", password=live.password, dbname=database, connect_timeout=20,
                 options=options) as session:
        owners.protect(session)
        session.rows(f"RESET ALL; {SETS_STYLES}")
        session.rows("BEGIN ISOLATION LEVEL READ COMMITTED; SET LOCAL lock_timeout = '60s'")
        yield session


def _reason(error: Exception) -> str:
    return one_line(str(error)).rstrip(".")


def copy_back(own: Settings, new: str, old: str, typed: list[str], with_large_objects: bool, with_triggers: bool) -> None:
    live = postgres.primary(own)
    for name in {new, old} - set(live.databases().values()):
        raise Failed(f"no row was copied: there is no database {printable(name)} that takes connections")
    try:
        with _transaction(live, new) as source, _transaction(live, old) as target:
            said = Copy(source, target, new, old).run(typed, with_large_objects, with_triggers)
            try:
                target.rows("COMMIT")
            except psycopg2.Error as error:
                sys.exit(f"the rows may or may not have been copied: {_reason(error)}. Run the command again: it copies only missing rows")
    except Failed as error:
        raise Failed(f"no row was copied: {error}") from None
    except (psycopg2.Error, UnicodeError) as error:
        lacks_parent = isinstance(error, psycopg2.Error) and error.pgcode == FOREIGN_KEY_VIOLATION
        cure = ". The table that it refers to lacks rows, too: add it to this command with --table" * lacks_parent
        raise Failed(f"no row was copied: {_reason(error)}{cure}") from None
    print(*said, sep="\n")
