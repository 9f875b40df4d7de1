"""`backup extract`: gets a database or some tables as they were at an earlier moment, as a dump or as a new database."""
import contextlib
import difflib
import os
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import NamedTuple

from ..common import child, majors, owners, partitions
from ..common.loading import EMPTIES_PATH, own_encoding
from ..common.refusals import Defect, Uncomputed
from ..common.text import counted, one_line, printable, quoted, some, span, utc
from ..contract import PRIORITY_OF_CLIENTS
from . import moments, postgres, repository, restorable, retries, scratch, writer
from .errors import Failed, NoRoom
from .into import copy_back, loading, search_path
from .pgbackrest import Stanza
from .plan import LATEST
from .postgres import Server
from .settings import Settings

TABLES = """SELECT json_build_array(nspname, relname, pg_table_is_visible(c.oid), relpersistence = 'u')
FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
WHERE relkind IN ('r', 'p', 'v', 'm', 'f', 'S') AND relpersistence <> 't' AND nspname NOT IN ('pg_catalog', 'information_schema')"""


class Table(NamedTuple):
    schema: str
    name: str
    visible: bool
    unlogged: bool

    def quoted(self) -> str:
        return quoted(self.schema, self.name)

    def __str__(self) -> str:
        return printable(f"{self.schema}.{self.name}")


class Request(NamedTuple):
    """The options."""
    at: str
    database: str
    typed: list[str]  # the names of tables
    parent: Path  # of the scratch folder
    into: str
    columns: list[str] = []


class Choice(NamedTuple):
    database: str
    tables: list[Table]  # all
    chosen: list[Table]

    def quoted(self) -> list[str]:
        return [table.quoted() for table in self.chosen]


def named(typed: str, tables: list[Table]) -> list[Table]:
    """The name as it is, or else as SQL reads it. It is no pattern."""
    def spellings(table: Table) -> list[set[str]]:
        schemas, names = ({quoted(part), part} for part in table[:2])
        return [names if table.visible or table.schema == "public" else set(), {f"{schema}.{name}" for schema in schemas for name in names},
                names]

    for text in (typed, typed.lower()):
        for rank in range(3):
            if found := [table for table in tables if text in spellings(table)[rank]]:
                return found
    return []


def _choose_database(own: Settings, request: Request, databases: list[str], tables_of: Callable[[str], list[Table]]) -> str:
    names = [name for name in databases if name != "template1"]
    if request.database:
        if request.database not in databases:
            raise Failed(f"there was no database {printable(request.database)} at that time. There were: {some(names)}")
        return request.database
    if request.typed:
        found = [name for name in names if named(request.typed[0], tables_of(name))]
    else:
        found = [name for name in names if name != "postgres" or tables_of(name)]
    found = found or [name for name in names if name == own.database] or names[-1:]
    if own.database in found:
        return own.database
    if found[1:]:
        raise Failed(f"choose one of these with --database: {some(found)}")
    return found[0]


def _choose_table(typed: str, tables: list[Table], database: str) -> Table:
    found = named(typed, tables)
    if not found:
        similar = difflib.get_close_matches(typed, [str(table) for table in tables], len(tables) or 1, 0)
        raise Failed(f"there was no table {printable(typed)} in {printable(database)} at that time. There were: {some(similar)}. "
                     "With a repository, `fluxpgctl backup list --drops` shows when tables were dropped")
    if found[1:]:
        raise Failed(f"choose one of these with --table: {some(list(map(str, found)))}")
    if found[0].unlogged:
        raise Failed(f"{found[0]} is unlogged, so no backup has its rows")
    return found[0]


def choose(own: Settings, request: Request, databases: list[str], tables_of: Callable[[str], list[Table]]) -> Choice:
    database = _choose_database(own, request, databases, tables_of)
    tables = tables_of(database)
    return Choice(database, tables, [_choose_table(name, tables, database) for name in request.typed])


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

    def wait(self, error: Failed) -> None:
        self.say(f"{span(time.monotonic() - self.begun)}: waiting, because {error}")


def _await_wal(stanza: Stanza, moment: float, progress: Progress) -> None:
    """A later commit in the repository proves that it has all earlier ones."""
    progress.doing = lambda: "waiting for the last commits to reach the repository"
    while time.time() < moment + restorable.ON_ITS_WAY:
        if repository.last_commit(stanza) > moment:
            return
        progress.beat()
        time.sleep(1)
    if restorable.may_lack(writer.read_claim(stanza.conf), moment) and (last := repository.last_commit(stanza)) <= moment:
        raise Failed(f"the repository has no commit after {utc(last)}, and may lack some. Choose an earlier time, or latest")


def print_output(command: list[str], environment: dict[str, str], progress: Progress, sets_path: bytes = b"") -> None:
    """`sets_path` follows the statement with which a dump empties the search path."""
    with child.started(command, env=environment, stdout=subprocess.PIPE if sets_path else None) as dump:
        while dump.process.stdout and (piece := dump.process.stdout.read(1 << 16)):
            sys.stdout.buffer.write(piece.replace(EMPTIES_PATH, EMPTIES_PATH + sets_path, 1))
            sys.stdout.buffer.flush()
            sets_path = b""
            progress.beat()
        if code := dump.wait(progress.beat):
            why = "its reader has ended" if code == -signal.SIGPIPE else f"{Path(command[0]).name} {child.ending(code)}"
            raise Failed("the dump is incomplete: " + (one_line(dump.log()) or why))


@contextlib.contextmanager
def advising(lack: type[NoRoom], advice: str = "Name a larger disk with --scratch") -> Iterator[None]:
    try:
        yield
    except lack as error:
        raise Failed(f"{error}. {advice}") from None


def _tell_way_back(own: Settings, into: str, database: str, chosen: list[Table], progress: Progress) -> None:
    if not chosen:
        progress.say(f"To use {into} in place of {printable(database)}, swap their names: docs/tasks/get-rows-back.md. "
                     "With --table, this prints a command that copies missing rows back.")
        return
    command, gone = copy_back.command(postgres.primary(own), into, database, [table.quoted() for table in chosen])
    if gone:
        progress.say(f"These tables are no longer in {printable(database)}, so copy them from {into} with pg_dump --table: {some(gone)}.")
    if command:
        progress.say(f"This command compares the tables, copies the rows that {printable(database)} lacks, and changes no other row:")
        print(command, flush=True)


def begin(own: Settings, request: Request) -> float:
    """Refuses what cannot work, and returns the moment."""
    moment = LATEST if request.at.strip().lower() == "latest" else moments.parse_typed(request.at, time.time())
    restorable.require_past(moment)
    if not request.parent.is_dir():
        raise Failed(f"--scratch {request.parent} is no folder")
    if request.into:
        loading.require_possible(own, request.into)
    elif os.isatty(1):
        raise Failed("the dump would fill the terminal. Add `> FILE` or `| psql ...`, and leave out -t after docker")
    os.nice(PRIORITY_OF_CLIENTS)
    return moment


def _print_columns(server: Server, major: int, request: Request, choice: Choice, progress: Progress) -> None:
    table, = choice.chosen
    with server.session(choice.database) as session:
        names = session.column("SELECT attname FROM pg_attribute WHERE attrelid = %s::regclass AND attnum > 0 AND NOT attisdropped",
                               table.quoted())
        statement = f"COPY (SELECT {session.identifiers(request.columns)} FROM {session.identifier(table.schema, table.name)}) TO STDOUT"
    if unknown := [name for name in request.columns if name not in names]:
        raise Failed(f"{table} had no column {some(unknown)} at that time. It had: {some(names)}")
    environment = {**server.environment(choice.database), "PGCLIENTENCODING": "UTF8"}
    environment["PGOPTIONS"] += f" -c datestyle=ISO -c intervalstyle=postgres {copy_back.OPTIONS} {owners.OPTION}"
    print_output([f"{majors.programs(major)}/psql", "-X", f"--command={statement}"], environment, progress)


def require_same_rows(server: Server, choice: Choice) -> None:
    """For a scratch server that was loaded from a dump."""
    with server.session(choice.database) as session:
        for table in choice.chosen:
            if ancestor := partitions.reshuffled_ancestor(session, table.quoted()):
                raise Failed(f"a dump does not keep the rows of {printable(ancestor)} in their partitions, so {table} would have other "
                             f"rows than it had. Give {printable(ancestor)} to --table, or add --into")


def write(server: Server, major: int, request: Request, choice: Choice, progress: Progress, beat: Callable[[], None]) -> list[Defect]:
    progress.doing = lambda: f"loading {request.into}" if request.into else "writing the dump"
    part = some(list(map(str, choice.chosen))) + " of " if choice.chosen else ""
    progress.say(f"Writing {part}the database {printable(choice.database)}" + (request.into and f" into {request.into}"))
    if request.into:
        work = loading.Loading(server, major, request.into, beat)
        for remark in work.run(choice.database, choice.quoted()):
            progress.say(remark)
        return [*work.refused, *work.uncomputed]
    if request.columns:
        _print_columns(server, major, request, choice, progress)
        return []
    with server.session(choice.database) as session:
        options = [own_encoding(session), *(f"--table-and-children={table}" for table in choice.quoted())]
        options += partitions.dump_options(session, choice.quoted())
        sets_path = search_path.statement(session, [table[:2] for table in choice.chosen]) if choice.chosen else b""
    command = [f"{majors.programs(major)}/pg_dump", "--lock-wait-timeout=10s", "--strict-names", *options]
    print_output(command, server.environment(choice.database), progress, sets_path)
    return []


def end(own: Settings, request: Request, choice: Choice, progress: Progress, reached: str, refused: list[Defect]) -> None:
    for each in refused:
        progress.say(each.sentence())
    if columns := [printable(each.column) for each in refused if isinstance(each, Uncomputed) and each.is_asked_for]:
        raise Failed(f"{request.into or 'the output'} was made, but check these generated columns before you use it: {some(columns)}")
    if refused and not choice.chosen:
        raise Failed(f"{request.into} was made, but it lacks the {counted(len(refused), 'object')} above")
    if empty := [str(table) for table in choice.tables if table.unlogged and not request.typed]:
        progress.say(f"Unlogged tables are empty, because no backup has their rows: {some(empty)}.")
    progress.say(f"Done in {span(time.monotonic() - progress.begun)}. {reached}.")
    if request.into:
        _tell_way_back(own, request.into, choice.database, choice.chosen, progress)


def extract(own: Settings, conf: str, request: Request) -> None:
    """From the repository. dumps/commands.py does the same from a nightly dump."""
    moment = begin(own, request)
    is_recent = time.time() < moment + restorable.ON_ITS_WAY < LATEST
    progress = Progress()

    def find() -> restorable.Source:
        return retries.outlast(lambda: restorable.find(own, conf, moment), progress.wait)

    source = find()
    advice = "Name a larger disk with --scratch, or use a container on another machine"
    with advising(NoRoom, advice):
        scratch.require_room(own, request.parent, source.way)
    if moment != LATEST:
        retries.outlast(lambda: _await_wal(source.stanza, moment, progress), progress.wait)
    source = find() if is_recent else source
    progress.say(f"Restoring {request.at if moment == LATEST else utc(moment)} into a scratch folder in {request.parent}")
    with advising(scratch.OutOfRoom, advice), scratch.recovery(own, source.stanza, request.parent, progress.beat) as recovery:
        progress.doing = lambda: recovery.doing()
        outcome = recovery.run(source.inventory, moment)
        if outcome.missing:
            raise Failed(f"later writes are missing: {outcome.missing}. The repository reaches {outcome.end}. Choose that time")
        with recovery.opened() as server:
            choice = choose(own, request, list(server.databases().values()),
                            lambda name: [Table(*row) for row in server.values(TABLES, name)])
            refused = write(server, source.inventory.major, request, choice, progress, recovery.beat)
    if outcome.passed_over:
        progress.say(f"An older backup was used, because {outcome.passed_over}.")
    end(own, request, choice, progress, f"The last transaction is from {outcome.end}", refused)
