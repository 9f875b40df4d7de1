"""Upgrades a copy of the schema, with the node's real settings, in a scratch folder."""
import os
import re
import shutil
import subprocess
import time
from collections.abc import Callable
from pathlib import Path

from ..common import majors, private_server
from ..common.errors import Failed
from ..common.private_server import PrivateServer
from ..common.text import quoted
from . import expressions, finishing, new_data, processes, programs, servers, statistics
from .layout import major_of
from .servers import Server

THROWN_AWAY = {"archive_mode": "off", "fsync": "off", "wal_keep_size": "0", "maintenance_work_mem": "16MB", "summarize_wal": "off"}
# pg_upgrade tries to start the old server, to see whether it runs. That must fail even if the node's own server has just stopped.
NEVER_STARTS = "-c this_server_must_not_start=on"
CAN_UPDATE = """SELECT default_version = %s OR EXISTS (
                  SELECT FROM pg_extension_update_paths(name) WHERE source = %s AND target = default_version AND path IS NOT NULL)
                FROM pg_available_extensions WHERE name = %s"""
OF_ROLES = """SELECT rolname, datname, split_part(entry, '=', 1) FROM pg_db_role_setting CROSS JOIN unnest(setconfig) entry
              LEFT JOIN pg_roles r ON r.oid = setrole LEFT JOIN pg_database d ON d.oid = setdatabase"""


class _Rehearsal:
    def __init__(self, own: Server, data: Path, major: int, folder: Path) -> None:
        self.own = own
        self.data = data
        self.major = major
        self.folder = folder
        self.old = PrivateServer(majors.programs(major_of(data)), folder / "old", folder)
        self.new = PrivateServer(majors.programs(major), folder / "new", folder)
        self.scratch = Server(str(folder), private_server.PORT)
        self.before = finishing.ask(own)
        with own.session() as session:
            self.fixed = servers.fixed_by_patroni(session)

    def _settings(self, server: PrivateServer) -> dict[str, str]:
        return self.fixed | servers.SMALL | THROWN_AWAY | servers.private(server.data, self.folder)

    def _options(self, server: PrivateServer) -> str:
        return programs.server_options(self._settings(server))

    def _create(self, server: PrivateServer, major: int) -> None:
        with self.own.session() as session:
            new_data.create(server.data, major, session)
        new_data.carry_over(self.data, server.data)
        new_data.keep_room_for_subscriptions(self.data, server.data, self.fixed)
        programs.require_known_settings(major, server.data)

    def try_settings_and_extensions(self) -> None:
        self._create(self.new, self.major)
        with self.new.running(f"PostgreSQL {self.major} with this node's settings", self._settings(self.new) | {"ssl": "on"}):
            self._require_settings_of_roles()
            self._require_updates()

    def _require_settings_of_roles(self) -> None:
        """Their values are tried with the schema."""
        with self.own.session() as old, self.scratch.session() as new:
            for role, database, name in old.rows(OF_ROLES):
                if "." in name or new.value("SELECT current_setting(%s, true)", name) is not None:
                    continue
                owners = [f"{kind} {quoted(its)}" for kind, its in (("ROLE", role), ("DATABASE", database)) if its]
                raise Failed(f"PostgreSQL {self.major} has no setting {name}; run ALTER {' IN '.join(owners) or 'ROLE ALL'} RESET {name}")

    def _require_updates(self) -> None:
        """The copy of the schema gets the newest version that the old major has, which need not be the installed one."""
        with self.scratch.session() as new:
            for database, old in self.own.databases():
                for name, version in old.rows("SELECT extname, extversion FROM pg_extension"):
                    if not new.value(CAN_UPDATE, version, version, name):
                        raise Failed(f"the database {quoted(database)} has version {version} of the extension {quoted(name)}, and "
                                     f"this image has neither that nor an update for PostgreSQL {self.major}; add its package, or drop it")

    def check_real_catalogs(self) -> None:
        """A dump has no slots and no states of subscriptions, and mends some faults of the schema by the way."""
        other_port = int(self.own.port) ^ 1
        options = ["--check", f"--old-port={self.own.port}", f"--new-port={other_port}", "-o", NEVER_STARTS, "-O", self._options(self.new)]
        programs.pg_upgrade(self.data, self.new.data, self.folder, options)

    def copy_schema(self) -> None:
        """The dump goes into a file first, so that its locks are held briefly."""
        major = major_of(self.data)
        dump = self.folder / "dump.sql"
        script = self.folder / "schema.sql"
        words = ["pg_dumpall", *self.own.arguments(), "--schema-only", "--clean", "--if-exists", "--no-tablespaces", "--no-role-passwords",
                 "--lock-wait-timeout=5s", f"--file={dump}"]
        programs.require("the schema cannot be read", programs.run(major, words))
        _without_own_role(dump, script)
        self._create(self.old, major)
        with self.old.running("the copy of the schema", self._settings(self.old)):
            self._load(major, script, "postgres")

    def _load(self, major: int, script: Path, database: str, may_be_newer: bool = False) -> None:
        words = ["psql", *self.scratch.arguments(), "-Xq", "--set=ON_ERROR_STOP=1", f"--file={script}"]
        log = programs.run(major, words, stdout=subprocess.DEVNULL, env=os.environ | {"PGDATABASE": database})
        if log and not (may_be_newer and "does not exist" in programs.reason(log)):
            programs.require(f"{_failed_object(script, log, database)} cannot be loaded", log)

    def upgrade(self) -> float:
        """Returns the seconds that clients would have waited."""
        began = time.monotonic()
        options = ["-o", self._options(self.old), "-O", self._options(self.new), *statistics.options(self.before.keeps_statistics)]
        programs.pg_upgrade(self.old.data, self.new.data, self.folder, options)
        with self.new.running(f"PostgreSQL {self.major}", self._settings(self.new)):
            if self.before.keeps_statistics:
                self._copy_statistics()
            finishing.finish(self.scratch, self.major, self.before)
        return time.monotonic() - began

    def _copy_statistics(self) -> None:
        script = self.folder / "statistics.sql"
        words = ["pg_dump", *self.own.arguments(), "--statistics-only", "--lock-wait-timeout=5s", f"--file={script}"]
        for database, _ in self.scratch.databases():
            log = programs.run(self.major, words, env=os.environ | {"PGDATABASE": database})
            programs.require(f"the statistics of the database {quoted(database)} cannot be read", log)
            self._load(self.major, script, database, may_be_newer=True)  # than the copy of the schema


def _failed_object(script: Path, log: str, first_database: str) -> str:
    """psql tells only the line. The comments above that name the object."""
    line = re.search(r":(\d+): ERROR:", log)
    above = "\n".join(script.read_bytes().decode(errors="replace").split("\n")[:int(line[1])]) if line else ""
    databases = [quoted(first_database)] + re.findall(r'^-- Database (".*") dump$', above, re.M)
    objects = re.findall(r"^-- .*?Name: (.*); Type: (.*); Schema: ", above, re.M)
    return f"{objects[-1][1]} {objects[-1][0]} in the database {databases[-1]}" if objects else "a dump of the schema"


def _without_own_role(dump: Path, script: Path) -> None:
    """The scratch server has that role already, and no other error is allowed."""
    with open(dump, "rb") as source, open(script, "wb") as target:
        for line in source:
            if line == b"CREATE ROLE postgres;\n":
                break
            if line != b"DROP ROLE IF EXISTS postgres;\n":
                target.write(line)
        shutil.copyfileobj(source, target)


def rehearse(own: Server, data: Path, major: int, tell: Callable[[str], None]) -> float:
    """Returns the seconds that the upgrade of the schema has taken."""
    with processes.scratch_folder() as folder:
        rehearsal = _Rehearsal(own, data, major, folder)
        tell("trying the settings and extensions")
        rehearsal.try_settings_and_extensions()
        rehearsal.check_real_catalogs()
        tell("copying the schema")
        rehearsal.copy_schema()
        tell("computing the expressions of indexes")
        expressions.require_computable(servers.primary())
        tell("upgrading the copy of the schema")
        return rehearsal.upgrade()
