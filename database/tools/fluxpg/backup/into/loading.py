"""Builds the new database under a temporary name. It gets its real name only when it is complete."""
import collections
import contextlib
import re
import secrets
import signal
from collections.abc import Callable, Iterator
from concurrent import futures
from typing import TypeVar

import psycopg2

from ...common import catalog, majors, owners, partitions, pinning, session_settings
from ...common import temporary as folders
from ...common.loading import FAMILY, Loader, Side, analyze, compute_again, own_encoding
from ...common.refusals import Refusal, Uncomputed
from ...common.session import Session
from ...common.text import amount, counted, one_line, printable, some
from ...importing import views
from .. import postgres
from ..errors import Failed
from ..postgres import Server
from ..settings import DATA, Settings
from . import pruning
from .room import Room

Result = TypeVar("Result")
PREFIX = "fluxpg_extract_"
TEMPORARY = PREFIX + "[0-9a-f]{16}"
LONGEST_NAME = 63  # bytes. PostgreSQL would cut a longer one
SMALLEST = 32 << 20  # an empty database with its WAL
# A subscription would take the changes away from the one that still runs.
LEFT_OUT = ["--no-subscriptions", "--no-tablespaces"]
DUMP = ["--format=custom", "--compress=0", partitions.VIA_ROOT, *LEFT_OUT]
# The name records whose they are. A CREATE DATABASE of a killed run may still be under way.
LEFT_BEHIND = ("SELECT name FROM (SELECT datname::text FROM pg_database UNION SELECT application_name FROM pg_stat_activity) found (name) "
               "WHERE name ~ %s")


def require_name(name: str) -> None:
    if not name.isprintable() or not 0 < len(name.encode()) <= LONGEST_NAME or re.fullmatch(TEMPORARY, name):
        raise Failed(f"--into {printable(name)!r} is not allowed: choose a name of 1 to {LONGEST_NAME} bytes of printable text that "
                     f"does not begin with {PREFIX}")


def require_possible(own: Settings, name: str) -> None:
    """Also drops what a killed run has left, because that may have the room."""
    with postgres.primary(own).session() as session:
        for left in session.column(LEFT_BEHIND, f"^{TEMPORARY}$"):
            if _lock(session, left):
                _drop(session, left)
        _require_free(session, name)
        _require_room(Room(session), name, SMALLEST)


def _lock(session: Session, temporary: str) -> bool:
    """A run holds this lock for as long as it lives."""
    return bool(session.value("SELECT pg_try_advisory_lock(hashtextextended(%s, 0))", temporary))


def _require_free(session: Session, name: str) -> None:
    if session.value("SELECT 1 FROM pg_database WHERE datname = %s", name):
        raise Failed(f"the database {name} exists, and is never changed: choose another name for --into, or drop it first")


def _require_room(room: Room, name: str, size: int) -> None:
    spare, volume = room.least()
    if size > spare:
        raise Failed(f"{name} needs {amount(size)} or more, and {volume} can spare {amount(max(spare, 0))}: free some space, or name "
                     "fewer tables with --table")


def _end_sessions(session: Session, temporary: str) -> None:
    """CREATE DATABASE goes on after its client has ended."""
    session.rows("SELECT pg_terminate_backend(pid, 30000) FROM pg_stat_activity WHERE %s IN (datname, application_name)", temporary)


def _drop(session: Session, temporary: str) -> None:
    _end_sessions(session, temporary)
    session.rows(f"DROP DATABASE IF EXISTS {temporary} WITH (FORCE)")


def _counts(session: Session) -> dict[str, int]:
    """Of the rows in each table, and of the large objects."""
    return {table: session.value(f"SELECT count(*) FROM ONLY {table}")
            for table in (*session.column(catalog.TABLES), "pg_largeobject_metadata")}


def _by_whole_table(session: Session, counts: dict[str, int]) -> dict[str, int]:
    """A row may have gone into another partition."""
    sums: dict[str, int] = collections.Counter()
    for name, count in counts.items():
        sums[partitions.whole_table(session, name)] += count
    return sums


class Loading:
    def __init__(self, scratch: Server, major: int, name: str, beat: Callable[[], None]) -> None:
        self.scratch, self.live, self.name, self.beat = scratch, postgres.primary(scratch.own), name, beat
        self.temporary = PREFIX + secrets.token_hex(8)
        self.refused: list[Refusal] = []
        self.uncomputed: list[Uncomputed] = []
        # pg_dump reads no server that is newer than itself, and writes for its own major.
        self.programs = majors.programs(max(major, majors.of_data(DATA) or major))

    def run(self, database: str, tables: list[str]) -> list[str]:
        """Without `tables` it takes the whole database. Returns remarks for the operator."""
        with self._session(self.live, "postgres") as measuring:
            self.room = Room(measuring)
            return self._build(database, tables)

    def _build(self, database: str, tables: list[str]) -> list[str]:
        with self._session(self.scratch, database) as source:
            remarks = self._prepare(source, tables)
        with self._named_at_the_end(), self._session(self.scratch, self.temporary) as source, folders.folder() as folder:
            origin = Side([*DUMP, own_encoding(source)], self._environment(self.scratch, self.temporary))
            loader = Loader(self.programs, folder / "schema", origin, self._side(self.temporary), self._watch, self._failure)
            loader.dump_definitions()
            loader.database(self._side("postgres"))
            with self._session(self.live, self.temporary) as target:
                owners.protect(target)
                side = loader.target.with_settings(owners.OPTION, session_settings.as_options(source, target))
                remarks += self._load(loader._replace(target=side), source, target, tables)
                remarks.append(self._compare(source, target))
        return remarks

    def _prepare(self, source: Session, tables: list[str]) -> list[str]:
        remarks = []
        if (lacking := pruning.detach(source)) and not tables:
            remarks.append(f"These are left out: {some(lacking)}.")
        if tables:
            pruning.keep_only(source, tables)
        for table in tables:
            if ancestor := partitions.reshuffled_ancestor(source, table):
                remarks.append(printable(f"In {self.name}, the rows of {table} may be in any partition of {ancestor}. copy-back finds "
                                         "them there, but a pg_dump of that one partition would have other rows."))
        if gone := pruning.replace_roles(source, self.live.values("SELECT rolname FROM pg_roles")):
            remarks.append("These roles no longer exist, so their grants are left out, and the database's owner has their objects: "
                           f"{some(gone)}.")
        _require_room(self.room, self.name, source.value("SELECT pg_database_size(current_database())") * 4 // 3)  # a third is for WAL
        # pg_restore --create takes the name from the dump, together with the locale, owner, grants and settings.
        source.rows("UPDATE pg_database SET datname = %s, datistemplate = false WHERE datname = current_database()", self.temporary)
        return remarks

    def _load(self, loader: Loader, source: Session, target: Session, chosen: list[str]) -> list[str]:
        pins, filled = pinning.of_database(source), source.column(catalog.FILLED_VIEWS)
        family = source.column(FAMILY, chosen)
        self.refused = loader.before_rows(target, pins)
        if tables := [each for each in self.refused if each.table and (each.table in family or not chosen)]:
            raise self._failure(tables[0].log)
        self.refused += loader.rows_that_load(source, target)
        if tables := [each for each in self.refused if each.table in family]:
            raise self._failure(tables[0].log)
        self.uncomputed = self._watched(target, lambda: compute_again(target, chosen))
        self.refused += loader.after_rows()
        owners.give_extensions(target, source.pairs(owners.OF_EXTENSIONS))
        self._watched(target, lambda: analyze(target))
        errors = self._watched(target, lambda: views.refresh(target, filled))
        self._watched(target, lambda: [target.attempt(f"ANALYZE {name}") for name in filled])
        for function, _ in pins.values():
            target.attempt(f"ALTER ROUTINE {function} RESET search_path")
        return list(map(printable, views.notes(errors)))

    def _compare(self, source: Session, target: Session) -> str:
        there, here = self._watched(source, lambda: _counts(source)), self._watched(target, lambda: _counts(target))
        left_out = [each.table for each in self.refused if each.table]
        for name in source.column("SELECT name FROM unnest(%s::text[]) name WHERE name::regclass = ANY (%s::oid[])", list(there), left_out):
            del there[name]
        had, has = _by_whole_table(source, there), _by_whole_table(target, here)
        if unequal := [f"{name} has {has.get(name, 'none')} of {count} rows" for name, count in had.items() if has.get(name) != count]:
            raise self._failure(f"it differs from the restored database: {some(unequal)}")
        objects = there.pop("pg_largeobject_metadata")
        return (f"{self.name} has {counted(len(there), 'table')} with {counted(sum(there.values()), 'row')}, and "
                f"{counted(objects, 'large object')}, as many as were restored. Their values were not compared.")

    def _watched(self, session: Session, work: Callable[[], Result]) -> Result:
        """While a statement runs in this thread, neither Ctrl-C nor a full disk would be noticed."""
        with futures.ThreadPoolExecutor(1) as thread:
            job = thread.submit(work)
            try:
                while futures.wait([job], 0.03).not_done:
                    self._watch()
                return job.result()
            finally:
                while futures.wait([job], 0.03).not_done:
                    session.connection.cancel()

    @contextlib.contextmanager
    def _session(self, server: Server, database: str) -> Iterator[Session]:
        with server.session(database) as session:
            try:
                if server is self.scratch:  # even planning a count can call a function
                    owners.protect(session)
                yield session
            except psycopg2.Error as error:
                raise self._failure(str(error)) from None

    def _failure(self, log: str) -> Failed:
        return Failed(f"{self.name} was not made: {one_line(log)}")

    @contextlib.contextmanager
    def _named_at_the_end(self) -> Iterator[None]:
        with self._session(self.live, "postgres") as session:
            _lock(session, self.temporary)
            try:
                yield
                _require_free(session, self.name)
                _end_sessions(session, self.temporary)
                session.rows(f"ALTER DATABASE {self.temporary} RENAME TO {session.identifier(self.name)}")
            except BaseException:
                blocked = signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGINT, signal.SIGTERM, signal.SIGHUP})  # a second Ctrl-C
                with contextlib.suppress(psycopg2.Error):  # after a failover, the next run drops it
                    _drop(session, self.temporary)
                signal.pthread_sigmask(signal.SIG_SETMASK, blocked)
                raise

    def _environment(self, server: Server, database: str) -> dict[str, str]:
        return {**server.environment(database), "PGAPPNAME": self.temporary}

    def _side(self, database: str) -> Side:
        return Side([f"--dbname={database}", *LEFT_OUT], self._environment(self.live, database))

    def _watch(self) -> None:
        spare, volume = self.room.least()
        if spare < 0:
            raise Failed(f"{self.name} was not made, because {volume} has too little space left: free some, or give fewer tables to "
                         "--table")
        self.beat()
