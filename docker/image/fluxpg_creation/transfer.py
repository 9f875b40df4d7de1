"""Copies the source into the private server, with pg_dump and pg_restore."""
import contextlib
import shutil
import subprocess

import psycopg2

from .arguments import Address
from .errors import Failed, first_error
from .report import Report
from .server import FOLDER, Server, identifier, literal
from .source import Source

# A subscription would point to the slot that the source still uses.
LEFT_OUT = ["--no-privileges", "--no-tablespaces", "--no-subscriptions", "--no-security-labels"]
# Operators set the first one to stop the application's writes. The others name what is left out.
SETTINGS_LEFT_OUT = {"default_transaction_read_only", "default_tablespace", "temp_tablespaces"}
# The owner of these could use them to act as a superuser.
TAKE_BACK = """
SELECT format('ALTER ROUTINE %s OWNER TO postgres', oid::regprocedure) FROM pg_proc
  WHERE proowner <> 'postgres'::regrole AND prolang IN (SELECT oid FROM pg_language WHERE NOT lanpltrusted)
    AND oid IN (SELECT objid FROM pg_depend WHERE classid = 'pg_proc'::regclass AND deptype = 'e')
UNION ALL SELECT format('ALTER FOREIGN DATA WRAPPER %I OWNER TO postgres', fdwname) FROM pg_foreign_data_wrapper
UNION ALL SELECT 'ALTER SCHEMA cron OWNER TO postgres; ALTER TABLE cron.job OWNER TO postgres' FROM pg_extension WHERE extname = 'pg_cron'
"""


def megabytes(size: int) -> str:
    return f"{size // 1_000_000:,} MB"


class Transfer:
    def __init__(self, server: Server, source: Source, owner: str, database: str) -> None:
        self.server, self.source, self.owner, self.database = server, source, owner, database

    def check(self) -> None:
        major = int((self.server.data / "PG_VERSION").read_text())
        if self.source.major > major:
            raise Failed(f"the source has PostgreSQL {self.source.major}, which is newer than this image's {major}")
        if missing := set(self.source.extensions) - set(self.server.sql("SELECT name FROM pg_available_extensions")):
            raise Failed(f"the source needs extensions that this image lacks ({', '.join(sorted(missing))}): "
                         "build it with EXTRA_PACKAGES, or drop them in the source")
        needed, free = self.source.size * 4 // 3, shutil.disk_usage(self.server.data).free
        if needed > free:
            raise Failed(f"the source is too large for the disk: with room for WAL it needs {megabytes(needed)}, "
                         f"and {megabytes(free)} are free")

    def prepare(self, locale: dict[str, str]) -> None:
        sql = self.server.sql
        for role in {self.owner, *self.source.roles} - set(sql("SELECT rolname FROM pg_roles")):
            sql(f"CREATE ROLE {identifier(role)}")
        sql(f"ALTER ROLE {identifier(self.owner)} LOGIN SUPERUSER")
        sql(f"DROP DATABASE IF EXISTS {identifier(self.database)}")  # initdb's empty `postgres`
        owner = "postgres" if self.database == "postgres" else self.owner  # Patroni depends on that database
        options = " ".join(f"{name} {literal(value)}" for name, value in locale.items())
        try:
            sql(f"CREATE DATABASE {identifier(self.database)} OWNER {identifier(owner)} TEMPLATE template0 {options}")
        except psycopg2.ProgrammingError as error:
            raise Failed(f"this image lacks the source's locale ({first_error(str(error))}): build it with EXTRA_PACKAGES=locales-all, "
                         "or choose another one, such as POSTGRES_INITDB_ARGS=--locale=en_US.utf8") from None

    def copy(self, address: Address, report: Report) -> None:
        server = self.server
        target = {"PGHOST": str(FOLDER), "PGUSER": self.owner, "PGDATABASE": self.database}
        # Rows need no WAL if they arrive in the transaction that made their table. A single transaction could run out of locks.
        with (server.child("pg_dump", "--format=custom", "--compress=0", "--no-password", "--lock-wait-timeout=60000", *LEFT_OUT,
                           f"--dbname={address.url}", env={"PGPASSWORD": address.password}, stdout=subprocess.PIPE) as dump,
              server.child("pg_restore", "--exit-on-error", "--transaction-size=1000", "--no-owner", *LEFT_OUT, "--dbname=port=5432",
                           env=target, stdin=dump.stdout) as restore):
            while restore.poll() is None:
                report.progress = f"importing {address.place}: {megabytes(self._copied())} of about {megabytes(self.source.size)}"
                with contextlib.suppress(subprocess.TimeoutExpired):
                    restore.wait(1)
            # This process keeps the pipe open. So pg_dump fails only for a reason of its own, and not because pg_restore has.
            with contextlib.suppress(subprocess.TimeoutExpired):
                dump.wait(2 if restore.returncode else 120)
            if dump.returncode or restore.returncode or dump.returncode is None:
                raise Failed(server.error_of("pg_restore" if restore.returncode and not dump.returncode else "pg_dump"))

    def _copied(self) -> int:
        disk = shutil.disk_usage(self.server.data)
        if disk.free < min(disk.total // 10, 1 << 30):  # etcd may be on the same disk
            raise Failed(f"the source is too large for the disk: only {megabytes(disk.free)} were left during the import")
        return int(self.server.sql(f"SELECT pg_database_size({literal(self.database)})")[0])

    def finish(self) -> None:
        sql = self.server.sql
        if self.owner != "postgres":
            sql(f"ALTER ROLE {identifier(self.owner)} NOLOGIN NOSUPERUSER")  # set-up-database lets it in, with its password
            if statements := sql(TAKE_BACK, self.database):
                sql(";".join(statements), self.database)
        sql("ANALYZE", self.database)
        ordinary = set(sql("SELECT name FROM pg_settings WHERE context = 'user'")) - SETTINGS_LEFT_OUT
        for name, _, value in (setting.partition("=") for setting in self.source.settings):
            if name not in ordinary and "." not in name:
                print(f"IMPORT_FROM leaves out the database's setting {name}", flush=True)
                continue
            # Stored text is a literal, except for a list of names, which only set_config() reads.
            change = f"ALTER DATABASE {identifier(self.database)} SET {identifier(name)}"
            try:
                sql(f"SELECT set_config('search_path', {literal(value)}, true); {change} FROM CURRENT" if name == "search_path"
                    else f"{change} TO {literal(value)}")
            except psycopg2.DataError:
                print(f"IMPORT_FROM leaves out the database's setting {name}, because its value is not valid here", flush=True)
