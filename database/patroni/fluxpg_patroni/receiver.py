"""A standby's WAL receiver during an election. While it may run, the standby's position can grow, so its vote would prove nothing."""
import contextlib
from typing import Any, Callable

import psutil
from fluxpg.common.host import wait_until
from patroni import psycopg
from patroni.exceptions import PostgresConnectionException

Query = Callable[[str], Any]

WAL_RECEIVER = "SELECT pid FROM pg_catalog.pg_stat_activity WHERE backend_type = 'walreceiver'"


def may_receive(query: Query) -> bool:
    with contextlib.suppress(psycopg.Error, PostgresConnectionException):
        return bool(query(f"SELECT pg_catalog.current_setting('primary_conninfo') <> '' OR EXISTS ({WAL_RECEIVER})")[0][0])
    return True


def stop(postgresql: Any) -> None:
    postgresql.follow(None, do_reload=True)
    # The reload alone only ends the receiver when all that it has received is replayed.
    for pid, in postgresql.query(WAL_RECEIVER):
        with contextlib.suppress(psutil.NoSuchProcess):
            process = psutil.Process(pid)
            process.terminate()
            try:
                process.wait(3)
            except psutil.TimeoutExpired:
                process.kill()  # PostgreSQL then restarts


def wait_until_detached(postgresql: Any, query: Query) -> None:
    wait_until(lambda: postgresql.role != "replica" or not may_receive(query), 0.5, pause=0.02)


def complete_vote(status: dict[str, Any], postgresql: Any, query: Query) -> None:
    """Adds to a standby's answer of the REST API what a candidate needs to count it."""
    status["may_receive"] = may_receive(query)
    position = postgresql.wal_end.ask(postgresql, query, status["timeline"])
    if position:
        status["timeline"], status["xlog"]["received_location"] = position
    else:
        del status["xlog"]  # an answer without it is no vote
