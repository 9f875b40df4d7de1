"""Asks the PostgreSQL of one node for its sessions and its costliest statements."""
import contextlib
import json
from typing import Any, NamedTuple

import psycopg2

from .. import contract
from ..common.session import Session

Row = dict[str, Any]

# A role's or a database's settings are meant for the application.
OPTIONS = r"-c role=none -c event_triggers=off -c default_transaction_isolation=read\ committed"
# PostgreSQL sees only from which address HAProxy connects.
SESSIONS = f"""
SELECT pid, usename AS user, datname AS database, application_name AS application, state,
       CASE host(client_addr) WHEN '{contract.FROM_POOLS}' THEN 'pool' WHEN '{contract.FROM_UNTRUSTED}' THEN 'untrusted'
            WHEN '{contract.FROM_UNTRUSTED_OF_NODES}' THEN 'untrusted'
            ELSE CASE WHEN client_addr IS NULL THEN 'socket' ELSE 'direct' END END AS way,
       round(extract(epoch FROM now() - coalesce(xact_start, state_change)), 1) AS seconds,
       wait_event_type || ': ' || wait_event AS waits_for,
       CASE WHEN wait_event_type = 'Lock' THEN pg_blocking_pids(pid) ELSE '{{}}' END AS blocked_by,
       backend_type = 'client backend' AS is_client, query AS statement
FROM pg_stat_activity WHERE pid <> pg_backend_pid() AND datname IS NOT NULL"""
# Each node counts only the statements that it has run. With `track = all`, a function's statements would count twice.
STATEMENTS = """
SELECT queryid::text AS id, pg_get_userbyid(userid) AS user, datname AS database, calls, rows,
       total_exec_time + total_plan_time AS milliseconds, left(query, 1000) AS statement
FROM {schema}.pg_stat_statements JOIN pg_database d ON d.oid = dbid WHERE toplevel"""
SCHEMA = "SELECT nspname FROM pg_extension JOIN pg_namespace n ON n.oid = extnamespace WHERE extname = 'pg_stat_statements'"
DATABASES = "SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2 ORDER BY datname <> 'postgres', oid LIMIT 20"


class Survey(NamedTuple):
    name: str
    error: str = ""
    is_primary: bool = False
    max_connections: int = 0
    sessions: list[Row] = []
    statements: list[Row] | None = None  # None: no database has pg_stat_statements
    statements_error: str = ""


def _open(login: dict[str, Any], database: str) -> Session:
    session = Session(**login, dbname=database, application_name=contract.COMMAND_SESSION, connect_timeout=5, options=OPTIONS)
    session.configure({"statement_timeout": "5s", "lock_timeout": "2s"})
    return session


def _rows(session: Session, query: str) -> list[Row]:
    """A statement has the encoding of its own database, so the server must not check or convert it."""
    session.rows("SET client_encoding = SQL_ASCII")
    found = session.value(f"SELECT textsend(json_agg(found)::text) FROM ({query}) found")
    return list(json.loads(bytes(found or b"[]").decode(errors="replace")))


def _statements(login: dict[str, Any], databases: list[str]) -> list[Row] | None:
    """The view of any database has the statements of all."""
    for database in databases:
        with _open(login, database) as session:
            if schema := session.value(SCHEMA):
                return _rows(session, STATEMENTS.format(schema=session.identifier(schema)))
    return None


def _reason(error: Exception) -> str:
    return str(error).strip().partition("\n")[0]


def take(name: str, login: dict[str, Any]) -> Survey:
    try:
        with _open(login, "postgres") as session:
            is_primary, most, is_loaded = session.rows("SELECT NOT pg_is_in_recovery(), current_setting('max_connections')::int, "
                                                       "current_setting('shared_preload_libraries') ~ 'pg_stat_statements'")[0]
            databases = []
            with contextlib.suppress(psycopg2.DataError, UnicodeError):  # a name need not be UTF-8
                databases = session.column(DATABASES) if is_loaded else []
            found = Survey(name, "", is_primary, most, _rows(session, SESSIONS))
    except psycopg2.Error as error:
        return Survey(name, _reason(error))
    try:
        return found._replace(statements=_statements(login, databases))
    except psycopg2.Error as error:
        return found._replace(statements_error=_reason(error))
