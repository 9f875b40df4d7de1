"""`backup extract`: gets a database or some tables as they were at an earlier moment, as a dump or as a new database."""
import contextlib
import difflib
import os
import signal
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import NamedTuple

from ..common import child
from ..common.text import printable, some, span, utc
from ..contract import PRIORITY_OF_CLIENTS
from . import moments, postgres, reach, scratch, store, writer
from .errors import Failed, NoRoom
from .into import copy_back, loading
from .pgbackrest import Stanza
from .plan import LATEST
from .postgres import Server
from .recovery import Recovery
from .settings import Settings

TABLES = """SELECT json_build_array(nspname, relname, pg_table_is_visible(c.oid), relkind = 'p', relpersistence = 'u')
FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
WHERE relkind IN ('r', 'p', 'v', 'm', 'f', 'S') AND relpersistence <> 't' AND nspname NOT IN ('pg_catalog', 'information_schema')"""


class Table(NamedTuple):
    schema: str
    name: str
    visible: bool
    partitioned: bool
    unlogged: bool

    def quoted(self) -> str:
        return ".".join('"' + part.replace('"', '""') + '"' for part in self[:2])

    def __str__(self) -> str:
        return printable(f"{self.schema}.{self.name}")


def named(typed: str, tables: list[Table]) -> list[Table]:
    """The name as it is, or else as SQL reads it. It is no pattern."""
    def spellings(table: Table) -> list[set[str]]:
        schemas, names = ({'"' + part.replace('"', '""') + '"', part} for part in table[:2])
        return [names if table.visible or table.schema == "public" else set(), {f"{schema}.{name}" for schema in schemas for name in names},
                names]

    for text in (typed, typed.lower()):
        for rank in range(3):
            if found := [table for table in tables if text in spellings(table)[rank]]:
                return found
    return []


def _tables(server: Server, database: str) -> list[Table]:
    return [Table(*row) for row in server.values(TABLES, database)]


def _choose_database(server: Server, wished: str, typed: list[str]) -> str:
    names = [name for name in server.databases().values() if name != "template1"]
    if wished:
        if wished not in server.databases().values():
            raise Failed(f"there was no database {printable(wished)} at that time. There were: {some(names)}")
        return wished
    if typed:
        found = [name for name in names if named(typed[0], _tables(server, name))]
    else:
        found = [name for name in names if name != "postgres" or _tables(server, name)]
    found = found or [name for name in names if name == server.own.database] or names[-1:]
    if server.own.database in found:
        return server.own.database
    if found[1:]:
        raise Failed(f"choose one of these with --database: {some(found)}")
    return found[0]


def _choose_table(typed: str, tables: list[Table], database: str) -> Table:
    found = named(typed, tables)
    if not found:
        similar = difflib.get_close_matches(typed, [str(table) for table in tables], len(tables) or 1, 0)
        raise Failed(f"there was no table {printable(typed)} in {printable(database)} at that time. There were: {some(similar)}. "
                     "`fluxpgctl backup list --drops` shows when tables were dropped")
    if found[1:]:
        raise Failed(f"choose one of these with --table: {some(list(map(str, found)))}")
    if found[0].unlogged:
        raise Failed(f"{found[0]} is unlogged, so no backup has its rows")
    return found[0]


class Progress:
    def __init__(self) -> None:
        self.begun = self.told = time.monotonic()
        self.doing: Callable[[], str] = str

    def say(self, text: str) -> None:
        self.told = time.monotonic()
        print(text, file=sys.stderr, flush=True)

    def beat(self) -> None:
        if time.monotonic() - self.told >= min(2 + (self.told - self.begun) / 10, 30):
            self.say(f"{span(time.monotonic() - self.begun)}: {self.doing()}")


def _await_wal(stanza: Stanza, moment: float, progress: Progress) -> None:
    """A later commit in the store proves that it has all earlier ones."""
    progress.doing = lambda: "waiting for the last commits to reach the repository"
    while time.time() < moment + reach.ON_ITS_WAY:
        if store.last_commit(stanza) > moment:
            return
        progress.beat()
        time.sleep(1)
    if reach.may_lack(writer.read_claim(stanza.conf), moment) and (end := store.last_commit(stanza)) <= moment:
        raise Failed(f"the repository has no commit after {utc(end)}, and may lack some. Choose an earlier time, or latest")


def _why_ended(code: int) -> str:
    return "its reader has ended" if code == -signal.SIGPIPE else f"pg_dump {child.ending(code)}"


def _dump(programs: Path, server: Server, database: str, options: list[str], progress: Progress) -> None:
    command = [f"{programs}/pg_dump", "--lock-wait-timeout=10s", "--strict-names", *options]
    with child.started(command, env=server.environment(database), stdout=None) as dump:
        if dump.wait(progress.beat) != 0:
            raise Failed("the dump is incomplete: " + (" ".join(dump.log()[:600].split()) or _why_ended(dump.process.returncode)))


def _with_advice(error: NoRoom) -> Failed:
    return Failed(f"{error}. Name a larger disk with --scratch, or use a container on another machine")


@contextlib.contextmanager
def _recovery(own: Settings, stanza: Stanza, parent: Path, progress: Progress) -> Iterator[Recovery]:
    try:
        with scratch.recovery(own, stanza, parent, progress.beat) as recovery:
            yield recovery
    except scratch.OutOfRoom as error:
        raise _with_advice(error) from None


def _tell_way_back(own: Settings, into: str, database: str, chosen: list[Table], progress: Progress) -> None:
    if not chosen:
        progress.say(f"To use {into} in place of {printable(database)}, swap their names: docs/tasks/get-rows-back.md. "
                     "With --table, this prints a command that copies missing rows back.")
        return
    command, gone = copy_back.command(postgres.live(own), into, database, [table.quoted() for table in chosen])
    if gone:
        progress.say(f"These tables are no longer in {printable(database)}, so copy them from {into} with pg_dump --table: {some(gone)}.")
    if command:
        progress.say(f"This command compares the tables, copies the rows that {printable(database)} lacks, and changes no other row:")
        print(command, flush=True)


def extract(own: Settings, conf: str, at: str, database: str, typed: list[str], parent: Path, into: str = "") -> None:
    moment = LATEST if at.strip().lower() == "latest" else moments.parse_typed(at, time.time())
    reach.require_past(moment)
    if not parent.is_dir():
        raise Failed(f"--scratch {parent} is no folder")
    if into:
        loading.require_possible(own, into)
    elif os.isatty(1):
        raise Failed("the dump would fill the terminal. Add `> FILE` or `| psql ...`, and leave out -t after docker")
    os.nice(PRIORITY_OF_CLIENTS)
    is_recent = time.time() < moment + reach.ON_ITS_WAY < LATEST
    progress = Progress()
    source = reach.find(own, conf, moment)
    try:
        scratch.require_room(own, parent, source.way)
    except NoRoom as error:
        raise _with_advice(error) from None
    if moment != LATEST:
        _await_wal(source.stanza, moment, progress)
    source = reach.find(own, conf, moment) if is_recent else source
    progress.say(f"Restoring {at if moment == LATEST else utc(moment)} into a scratch folder in {parent}")
    with _recovery(own, source.stanza, parent, progress) as recovery:
        progress.doing = lambda: recovery.doing()
        outcome = recovery.run(source.inventory, moment)
        if outcome.missing:
            raise Failed(f"later writes are missing: {outcome.missing}. The repository reaches {outcome.end}. Choose that time")
        with recovery.opened() as server:
            database = _choose_database(server, database, typed)
            tables = _tables(server, database)
            chosen = [_choose_table(name, tables, database) for name in typed]
            progress.doing = lambda: f"loading {into}" if into else "writing the dump"
            progress.say(f"Writing {some(list(map(str, chosen))) + ' of ' if chosen else ''}the database {printable(database)}"
                         + (into and f" into {into}"))
            if into:
                load = loading.Loading(server, source.inventory.major, into, recovery.beat)
                for remark in load.run(database, [table.quoted() for table in chosen]):
                    progress.say(remark)
            else:
                options = [f"--table{'-and-children' * table.partitioned}={table.quoted()}" for table in chosen]
                _dump(recovery.programs, server, database, options, progress)
    if outcome.passed_over:
        progress.say(f"An older backup was used, because {outcome.passed_over}.")
    if empty := [str(table) for table in tables if table.unlogged and not typed]:
        progress.say(f"Unlogged tables are empty, because no backup has their rows: {some(empty)}.")
    progress.say(f"Done in {span(time.monotonic() - progress.begun)}. The last transaction is from {outcome.end}.")
    if into:
        _tell_way_back(own, into, database, chosen, progress)
