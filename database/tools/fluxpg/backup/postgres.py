"""Asks this node's PostgreSQL, the primary, or that of a restore."""
import contextlib
import json
from collections.abc import Iterator
from typing import Any, NamedTuple

import psycopg2

from ..common import cluster
from ..common.session import Session
from ..common.wal import Segment
from ..contract import COMMAND_SESSION, POSTGRES_RUN
from .errors import Failed
from .settings import NO_TIMEOUTS, Settings

READ_COMMITTED = r"-c default_transaction_isolation=read\ committed"  # a standby refuses serializable transactions


class Server(NamedTuple):
    own: Settings
    host: str
    port: str
    password: str = ""

    def environment(self, database: str) -> dict[str, str]:
        """Settings of the database or of the role are meant for the application."""
        options = ("-c search_path=pg_catalog -c default_transaction_read_only=off -c synchronous_commit=local -c lock_timeout=10s "
                   f"-c role=none -c event_triggers=off {READ_COMMITTED}")
        return {"PGHOST": self.host, "PGPORT": self.port, "PGUSER": "postgres", "PGDATABASE": database, "PGCONNECT_TIMEOUT": "20",
                "PGPASSWORD": self.password, "PGOPTIONS": f"{NO_TIMEOUTS} {options}", "PGAPPNAME": COMMAND_SESSION}

    @contextlib.contextmanager
    def session(self, database: str = "postgres") -> Iterator[Session]:
        try:
            with Session(host=self.host, port=self.port, user="postgres", password=self.password, dbname=database, connect_timeout=20,
                         options=self.environment(database)["PGOPTIONS"], application_name=COMMAND_SESSION) as session:
                session.rows("SET lock_timeout = '10s'")
                yield session
        except (psycopg2.Error, UnicodeError) as error:
            raise Failed("PostgreSQL does not answer: " + str(error).partition("\n")[0]) from None

    def sql(self, statement: str, *values: Any) -> Any:
        """The first value, or None."""
        with self.session() as session:
            return session.value(statement, *values)

    def values(self, query: str, database: str = "postgres") -> list[Any]:
        """The only column. Names need not be UTF-8."""
        with self.session(database) as session:
            found = session.value(f"SELECT textsend(json_agg(value)::text) FROM ({query}) found (value)")
        return list(json.loads(bytes(found or b"[]").decode(errors="surrogateescape")))

    def databases(self) -> dict[str, str]:
        """Those that take sessions, by their number."""
        return dict(self.values("SELECT ARRAY[oid::text, datname] FROM pg_database WHERE datallowconn AND datconnlimit <> -2 ORDER BY oid"))


def live(own: Settings) -> Server:
    return Server(own, POSTGRES_RUN, own.port)


def sql(own: Settings, statement: str) -> Any:
    return live(own).sql(statement)


def current_segment(own: Settings) -> Segment | None:
    """The segment that the primary writes to; None on any other node."""
    try:
        name = sql(own, "SELECT pg_walfile_name(pg_current_wal_lsn() + 1) WHERE NOT pg_is_in_recovery()")
    except Failed:
        return None
    return Segment.parse(name) if name else None


def primary(own: Settings) -> Server:
    if current_segment(own):
        return live(own)
    leader = cluster.get(f"/service/{own.app}/leader")
    if not leader:
        raise Failed("this node knows no primary, so try again when `fluxpgctl status` shows one")
    server = Server(own, *cluster.way_to_primary())
    try:
        server.sql("SELECT 1")
    except Failed as error:
        raise Failed(f"this node cannot log in at the primary ({error}), so run this there: {leader}") from None
    return server


def identifier(own: Settings) -> int:
    return int(sql(own, "SELECT system_identifier FROM pg_control_system()"))


def archives_every(own: Settings) -> int:
    """Seconds after which a commit is sent to the repository; 0 if a setting prevents that."""
    return int(sql(own, "SELECT setting FROM pg_settings WHERE name = 'archive_timeout' "
                        "AND current_setting('archive_command') LIKE '%pgbackrest%'") or 0)


def wake_archiver(own: Settings) -> None:
    """It sleeps for a minute unless a segment ends, and an empty segment does not end."""
    sql(own, "SELECT pg_create_restore_point('fluxpg'); SELECT pg_switch_wal()")
