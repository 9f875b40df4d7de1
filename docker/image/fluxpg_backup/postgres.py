"""Asks this node's PostgreSQL, or that of a restore."""
import json
import subprocess
from typing import Any, NamedTuple

from .errors import Failed
from .settings import Settings
from .wal import Segment


class Server(NamedTuple):
    own: Settings
    host: str
    port: str

    def environment(self, database: str) -> dict[str, str]:
        """Settings of the database or of the role are meant for the application."""
        options = ("-c search_path=pg_catalog -c default_transaction_read_only=off -c synchronous_commit=local -c lock_timeout=10s "
                   "-c role=none")
        return {"PGHOST": self.host, "PGPORT": self.port, "PGUSER": "postgres", "PGDATABASE": database, "PGCONNECT_TIMEOUT": "20",
                "PGOPTIONS": f"{self.own.no_timeouts} {options}"}

    def sql(self, statements: str, database: str = "postgres", **texts: str) -> str:
        """Each of `texts` is a literal, written :'name'."""
        done = subprocess.run([f"{self.own.bin}/psql", "-XqAt", "-vON_ERROR_STOP=1", *(f"-v{name}={text}" for name, text in texts.items())],
                              env={**self.environment(database), "PGCLIENTENCODING": "UTF8"}, input=statements, capture_output=True,
                              text=True, errors="surrogateescape")
        if done.returncode != 0:
            raise Failed("PostgreSQL does not answer: " + done.stderr.partition("\n")[0])
        return done.stdout.strip()

    def values(self, query: str, database: str = "postgres", **texts: str) -> list[Any]:
        """The only column."""
        return list(json.loads(self.sql(f"SELECT json_agg(value) FROM ({query}) found (value)", database, **texts) or "[]"))

    def databases(self) -> dict[str, str]:
        """Those that take sessions, by their number."""
        return dict(self.values("SELECT ARRAY[oid::text, datname] FROM pg_database WHERE datallowconn AND datconnlimit <> -2 ORDER BY oid"))


def live(own: Settings) -> Server:
    return Server(own, "/var/run/postgresql", own.port)


def sql(own: Settings, statement: str) -> str:
    return live(own).sql(statement)


def current_segment(own: Settings) -> Segment | None:
    """The segment that the primary writes to; None on any other node."""
    try:
        name = sql(own, "SELECT pg_walfile_name(pg_current_wal_lsn() + 1) WHERE NOT pg_is_in_recovery()")
    except Failed:
        return None
    return Segment.parse(name) if name else None


def identifier(own: Settings) -> int:
    return int(sql(own, "SELECT system_identifier FROM pg_control_system()"))


def archives_every(own: Settings) -> int:
    """Seconds after which a commit is sent to the store; 0 if a setting prevents that."""
    return int(sql(own, "SELECT setting FROM pg_settings WHERE name = 'archive_timeout' "
                        "AND current_setting('archive_command') LIKE '%pgbackrest%'") or 0)


def wake_archiver(own: Settings) -> None:
    """It sleeps for a minute unless a segment ends, and an empty segment does not end."""
    sql(own, "SELECT pg_create_restore_point('fluxpg'); SELECT pg_switch_wal()")
