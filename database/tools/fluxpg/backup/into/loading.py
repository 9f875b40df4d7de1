"""Builds the new database under a temporary name. It gets its real name only when it is complete."""
import contextlib
import re
import secrets
import signal
import subprocess
from collections.abc import Callable, Iterator

import psycopg2

from ...common import checks, child, cluster
from ...common.host import spare_room
from ...common.session import Session, identifier
from ...importing import pinning
from .. import postgres
from ..errors import Failed
from ..postgres import Server
from ..settings import DATA, Settings
from ..text import amount, printable, some
from . import pruning

PREFIX = "fluxpg_extract_"
TEMPORARY = PREFIX + "[0-9a-f]{16}"
LONGEST_NAME = 63  # bytes. PostgreSQL would cut a longer one
SMALLEST = 32 << 20  # an empty database with its WAL
# A subscription would take the changes away from the one that still runs.
LEFT_OUT = ["--no-subscriptions", "--no-tablespaces"]
SEARCH_PATH = """SELECT substr(setting, 13) FROM pg_db_role_setting, unnest(setconfig) setting, pg_database d
WHERE datname = current_database() AND setdatabase IN (0, d.oid) AND setrole IN (0, datdba) AND starts_with(setting, 'search_path=')
ORDER BY setrole DESC, setdatabase DESC"""


def require_name(name: str) -> None:
    if not name.isprintable() or not 0 < len(name.encode()) <= LONGEST_NAME or re.fullmatch(TEMPORARY, name):
        raise Failed(f"--into {printable(name)!r} is not allowed: choose a name of 1 to {LONGEST_NAME} bytes of printable text that "
                     f"does not begin with {PREFIX}")


def require_possible(own: Settings, name: str) -> None:
    """Also drops what a killed run has left, because that may have the room."""
    if not postgres.current_segment(own):
        leader = cluster.get(f"/service/{own.app}/leader")
        raise Failed("--into makes a database, so run this on the primary" + (f": {leader}" if leader else ", when there is one"))
    with postgres.live(own).session() as session:
        for left in session.column("SELECT datname FROM pg_database WHERE datname ~ %s", f"^{TEMPORARY}$"):
            if _lock(session, left):
                _drop(session, left)
        _require_free(session, name)
    _require_room(name, SMALLEST)


def _lock(session: Session, temporary: str) -> bool:
    """A run holds this lock for as long as it lives."""
    return bool(session.value("SELECT pg_try_advisory_lock(hashtextextended(%s, 0))", temporary))


def _require_free(session: Session, name: str) -> None:
    if session.value("SELECT 1 FROM pg_database WHERE datname = %s", name):
        raise Failed(f"the database {name} exists, and is never changed: choose another name for --into")


def _require_room(name: str, size: int) -> None:
    if size > (room := spare_room(DATA)):
        raise Failed(f"{name} needs {amount(size)} or more, and {DATA} can spare {amount(max(room, 0))}: free some space, or name "
                     "fewer tables with --table")


def _end_sessions(session: Session, temporary: str) -> None:
    """CREATE DATABASE goes on after its client has ended."""
    session.rows("SELECT pg_terminate_backend(pid, 30000) FROM pg_stat_activity WHERE %s IN (datname, application_name)", temporary)


def _drop(session: Session, temporary: str) -> None:
    _end_sessions(session, temporary)
    session.rows(f"DROP DATABASE IF EXISTS {temporary} WITH (FORCE)")


class Loading:
    def __init__(self, scratch: Server, name: str, beat: Callable[[], None]) -> None:
        self.scratch, self.live, self.name, self.beat = scratch, postgres.live(scratch.own), name, beat
        self.temporary = PREFIX + secrets.token_hex(8)

    def run(self, database: str, tables: list[str]) -> list[str]:
        """Without `tables` it takes the whole database. Returns remarks for the operator."""
        with self._session(self.scratch, database) as source:
            pruning.detach(source)
            if tables:
                pruning.keep_only(source, tables)
            gone = pruning.replace_roles(source, self.live.values("SELECT rolname FROM pg_roles"))
            pins = pinning.needed(source, source.value(SEARCH_PATH) or "public").values()
            for function, path in pins:
                source.rows(f"ALTER ROUTINE {function} SET search_path = {path}")
            _require_room(self.name, source.value("SELECT pg_database_size(current_database())") * 4 // 3)  # a third is for WAL
            # pg_restore --create takes the name from the dump, together with the locale, owner, grants and settings.
            source.rows("UPDATE pg_database SET datname = %s, datistemplate = false WHERE datname = current_database()", self.temporary)
        with self._named_at_the_end():
            self._copy("pre-data", "postgres", "--create")
            with self._session(self.live, self.temporary) as target:
                with checks.suspended(target):
                    self._copy("data", self.temporary)
                self._copy("post-data", self.temporary)
                with self._started(self.live, self.temporary, ["psql", "-Xqc", "ANALYZE"]) as analyze:
                    self._wait(analyze)
                for function, _ in pins:
                    target.rows(f"ALTER ROUTINE {function} RESET search_path")
        return [f"These roles no longer exist, so their grants are left out, and the database's owner has their objects: {some(gone)}."
                ] * bool(gone)

    @contextlib.contextmanager
    def _session(self, server: Server, database: str) -> Iterator[Session]:
        with server.session(database) as session:
            try:
                yield session
            except psycopg2.Error as error:
                raise self._failure(str(error)) from None

    def _failure(self, log: str) -> Failed:
        return Failed(f"{self.name} was not made: " + printable(" ".join(log[:600].split()) or "a program was ended"))

    @contextlib.contextmanager
    def _named_at_the_end(self) -> Iterator[None]:
        with self._session(self.live, "postgres") as session:
            _lock(session, self.temporary)
            try:
                yield
                _require_free(session, self.name)
                _end_sessions(session, self.temporary)
                session.rows(f"ALTER DATABASE {self.temporary} RENAME TO {identifier(self.name)}")
            except BaseException:
                blocked = signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGINT, signal.SIGTERM, signal.SIGHUP})  # a second Ctrl-C
                with contextlib.suppress(psycopg2.Error):  # after a failover, the next run drops it
                    _drop(session, self.temporary)
                signal.pthread_sigmask(signal.SIG_SETMASK, blocked)
                raise

    def _started(self, server: Server, database: str, command: list[str], **pipe: object) -> contextlib.AbstractContextManager[child.Child]:
        return child.started([f"{server.own.bin}/{command[0]}", *command[1:]], None,
                             env={**server.environment(database), "PGAPPNAME": self.temporary}, **pipe)

    def _copy(self, section: str, database: str, *options: str) -> None:
        dumping = ["pg_dump", "--format=custom", "--compress=0", f"--section={section}", *LEFT_OUT, *options]
        restoring = ["pg_restore", "--exit-on-error", f"--dbname={database}", *LEFT_OUT, *options]
        with self._started(self.scratch, self.temporary, dumping, stdout=subprocess.PIPE) as dump:
            with self._started(self.live, database, restoring, stdin=dump.process.stdout) as restore:
                # This process keeps the pipe open, so pg_dump fails only for a reason of its own.
                restore.wait(self._watch)
                self._wait(dump if dump.process.poll() else restore)
                self._wait(dump)

    def _wait(self, program: child.Child) -> None:
        if program.wait(self._watch) != 0:
            raise self._failure(program.log())

    def _watch(self) -> None:
        if spare_room(DATA) < 0:
            raise Failed(f"{self.name} was not made, because {DATA} has too little space left: free some, or give fewer tables to --table")
        self.beat()
