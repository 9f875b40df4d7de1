"""Refuses a connection pool in which our settings, or those of pg_dump, would reach other clients."""
import contextlib
import threading

import psycopg2
import psycopg2.extensions

from ..common.errors import Failed
from .arguments import Address

PATIENCE = 15  # seconds for which a full pool may keep us waiting
TURNS = (0, 0, 1, 0, 1, 1, 1, 0, 0, 1)  # irregular, because a pool may hand out its servers in turn
PROBE = "fluxpg_import_probe"

Connection = psycopg2.extensions.connection


def _connect(address: Address) -> "contextlib.closing[Connection]":
    connection = psycopg2.connect(address.url, password=address.password)
    connection.autocommit = True
    return contextlib.closing(connection)


def _ask(connection: Connection, query: str = "SELECT pg_catalog.pg_backend_pid()") -> int:
    cursor = connection.cursor()
    cursor.execute(query)
    return int(cursor.fetchall()[0][0])


def _keeps_sessions_apart(address: Address) -> bool:
    """Each client has a server of its own, and the next client finds nothing of the last one's."""
    with _connect(address) as second:
        with _connect(address) as first:
            seen = {(turn, _ask((first, second)[turn])) for turn in TURNS}
            if len(seen) != 2 or len({server for _, server in seen}) != 2:
                return False
            first.cursor().execute(f"PREPARE {PROBE} AS SELECT")
        with _connect(address) as third:
            if not _ask(third, f"SELECT pg_catalog.count(*) FROM pg_catalog.pg_prepared_statements WHERE name = '{PROBE}'"):
                return True
            third.cursor().execute(f"DEALLOCATE {PROBE}")
    return False


def require_own_sessions(address: Address) -> None:
    """Sets nothing. A pool invents the process number that it tells a new client."""
    with _connect(address) as connection:
        if _ask(connection) == connection.get_backend_pid():
            return
        port = _ask(connection, "SELECT pg_catalog.current_setting('port')")
    answers: list[bool] = []

    def probe() -> None:
        with contextlib.suppress(psycopg2.Error):
            answers.append(_keeps_sessions_apart(address))

    thread = threading.Thread(target=probe, daemon=True)
    thread.start()
    thread.join(PATIENCE)
    if answers != [True]:
        raise Failed(f"{address.place} is a connection pool that shares its sessions, where a dump would break other clients: "
                     f"use the direct address of PostgreSQL, which listens on port {port}")
