"""Loads one database of a dump into a private server, which `extract` then treats like a restored backup."""
import contextlib
import os
import re
from collections.abc import Callable, Iterator
from pathlib import Path

from ...common import child, majors, owners, pinning, session_settings, temporary
from ...common.loading import FAMILY, Loader, Side, compute_again
from ...common.private_server import PORT, PrivateServer
from ...common.refusals import Refusal, Uncomputed
from ...common.text import one_line
from .. import postgres, recovery
from ..errors import Failed
from ..into import pruning
from ..postgres import Server
from ..settings import Settings
from . import contents

SETTINGS = {**recovery.SCRATCH_SETTINGS, "max_worker_processes": "0", "wal_level": "minimal", "max_wal_senders": "0",
            "full_page_writes": "off", "max_connections": "300", "dynamic_shared_memory_type": "sysv",
            "allow_in_place_tablespaces": "on"}
# The name of the database is in the environment, because pg_restore would take one with = for an address.
OPTIONS = ["--dbname=application_name=extract", "--no-tablespaces"]
DEFAULT_TABLESPACE = re.compile(rb'^CREATE DATABASE .* TABLESPACE = ("(?:[^"]|"")+"|\w+);$', re.M)


class Unloadable(Failed):
    """pg_restore can still write the archive as it is."""


def _failure(log: str) -> Failed:
    return Unloadable(f"the dump cannot be loaded: {one_line(log)}")


class ScratchLoad:
    """`folder` has the files of the roles and of the database."""

    def __init__(self, major: int, folder: Path, database: contents.Database, beat: Callable[[], None]) -> None:
        self.major = major
        self.programs = majors.programs(major)
        self.folder = folder
        self.database = database
        self.beat = beat
        self.refused: list[Refusal] = []
        self.uncomputed: list[Uncomputed] = []

    def _run(self, program: str, *words: str, environment: dict[str, str] | None = None) -> None:
        with child.started([str(self.programs / program), *words], env=environment) as running:
            if code := running.wait(self.beat):
                raise _failure(running.log()[-600:] or f"{program} {child.ending(code)}")

    def _make_roles(self, server: Server) -> None:
        """psql goes on after an error, such as that postgres exists. The roles were dumped last, so one may have been dropped by then."""
        self._run("psql", "-Xq", f"--file={self.folder / contents.ROLES}", environment=server.environment("postgres"))
        with server.session() as session:
            for role in set(self.database.roles) - set(session.column("SELECT rolname FROM pg_roles")):
                session.rows(f"CREATE ROLE {session.identifier(role)}")

    def _make_tablespace(self, server: Server) -> None:
        """pg_restore's --no-tablespaces does not affect CREATE DATABASE. With an empty list, it writes only the database itself."""
        script = self.folder / "creation"
        self._run("pg_restore", "--create", f"--use-list={os.devnull}", f"--file={script}", str(self.folder / self.database.file))
        if found := DEFAULT_TABLESPACE.search(script.read_bytes()):
            script.write_bytes(b"CREATE TABLESPACE " + found[1] + b" LOCATION ''")  # inside the scratch folder
            self._run("psql", "-Xq", "--set=ON_ERROR_STOP=1", f"--file={script}", environment=server.environment("postgres"))

    def _load(self, server: Server, chosen: list[str], tables: set[int] | None) -> None:
        """Replaces the database. Only `tables` get their rows; None: all do."""
        name = self.database.name
        beside = "template1" if name == "postgres" else "postgres"
        with server.session(beside) as session:
            session.rows("UPDATE pg_database SET datistemplate = false WHERE datname = %s; DELETE FROM pg_subscription", name)
            session.rows(f"DROP DATABASE IF EXISTS {session.identifier(name)} WITH (FORCE)")
        side = Side(OPTIONS, server.environment(name))
        loader = Loader(self.programs, self.folder / self.database.file, side, side, self.beat, _failure)
        loader.database(Side(OPTIONS, server.environment(beside)))
        with server.session(name) as target:
            owners.protect(target)
            loader = loader._replace(target=side.with_settings(owners.OPTION, session_settings.as_options(target, target)))
            self.refused = loader.before_rows(target, {number: (function, path) for number, function, path in self.database.pins})
            with pinning.temporarily(target):  # the functions that the dump does not name
                self.refused += loader.rows_of_archive(target, tables)
                self.uncomputed = compute_again(target, chosen)
                self.refused += loader.after_rows()
            for _, function, _ in self.database.pins:
                target.attempt(f"ALTER ROUTINE {function} RESET search_path")
            owners.give_extensions(target, self.database.extensions)
            # No dump reads the rows of a materialized view, so they need not be computed here.
            target.rows("UPDATE pg_class SET relispopulated = true WHERE oid IN (SELECT to_regclass(unnest(%s::text[])))",
                        self.database.filled_views)

    def _require_rows(self, server: Server, tables: list[str]) -> None:
        """Of these tables and their partitions. Any other object may be missing."""
        with server.session(self.database.name) as session:
            exist = session.value("SELECT bool_and(to_regclass(name) IS NOT NULL) FROM unnest(%s::text[]) name", tables)
            family = session.column(f"SELECT id::regclass::text FROM ({FAMILY}) members", tables)
        numbers = {self.database.numbers.get(name) for name in family}
        for each in self.refused:
            if not exist or (each.table is not None and (each.table in numbers or any(map(each.is_child_of, family)))):
                raise _failure(each.log)

    def _settings(self, own: Settings) -> dict[str, str]:
        """For those that the dump does not name, the present values are the best guess."""
        present = {}
        with contextlib.suppress(Failed), postgres.live(own).session() as session:
            present = session.pairs(session_settings.DEFAULTS, session_settings.NAMES)
        return present | self.database.settings | SETTINGS

    def _needed(self, server: Server, tables: list[str]) -> set[int]:
        """A load without rows shows which other tables these need."""
        with server.session(self.database.name) as session:
            names = session.column("SELECT unnest(%s::oid[])::regclass::text", pruning.needed_relations(session, tables))
        return {self.database.numbers[name] for name in names if name in self.database.numbers}

    @contextlib.contextmanager
    def opened(self, own: Settings, tables: list[str]) -> Iterator[Server]:
        """Without `tables`, it has the whole database."""
        data = self.folder / "data"
        # With another encoding, the names of the database and the roles would be converted.
        self._run("initdb", f"--pgdata={data}", "--username=postgres", "--encoding=SQL_ASCII", "--locale=C", "--auth=reject", "--no-sync")
        with temporary.folder() as sockets:
            with PrivateServer(self.programs, data, sockets).running("the scratch server", self._settings(own), self.beat):
                server = Server(own, str(sockets), PORT)
                self._make_roles(server)
                self._make_tablespace(server)
                if tables:
                    self._load(server, tables, set())
                    self._require_rows(server, tables)
                    self._load(server, tables, self._needed(server, tables))
                    self._require_rows(server, tables)
                else:
                    self._load(server, [], None)
                yield server
