"""Helps a standby to copy a failover slot whose consumer does not read at the moment.

PostgreSQL begins a copy at the oldest WAL and the oldest transaction that any slot of the standby keeps. The copy is of no use until the
original has passed both. Temporary slots make it begin early enough.
"""
import contextlib
import ctypes
import logging
import struct
import threading
import time
from typing import Any

import psycopg2

logger = logging.getLogger(__name__)

WORKER = "SELECT pid FROM pg_stat_activity WHERE backend_type = 'slotsync worker'"
POSITIONS = "SELECT slot_name, restart_lsn - '0/0', catalog_xmin::text::bigint FROM pg_replication_slots " \
            "WHERE failover AND invalidation_reason IS NULL AND restart_lsn IS NOT NULL AND catalog_xmin IS NOT NULL"
UNFINISHED = POSITIONS + " AND synced AND temporary"
KEEP = 30  # seconds; PostgreSQL starts its worker again within 10 s
XIDS = 1 << 32


def _connect(login: dict[str, Any], **more: Any) -> Any:
    options = r"-c search_path=pg_catalog -c statement_timeout=5s -c idle_session_timeout=0 " \
              r"-c default_transaction_isolation=read\ committed"
    login = {"connect_timeout": 5, "tcp_user_timeout": 10000, "keepalives_idle": 5, **login, **more, "options": options}
    connection = psycopg2.connect(**login)
    connection.autocommit = True
    return connection


def _rows(connection: Any, statement: str, *values: str) -> list[Any]:
    cursor = connection.cursor()
    cursor.execute(statement, values or None)
    return list(cursor.fetchall())


def keep_position(login: dict[str, Any], name: str) -> None:
    """A former primary must drop its own slot to get a copy with that name. This keeps the slot's WAL in between."""
    try:
        connection = _connect(login)
        _rows(connection, "SELECT pg_copy_logical_replication_slot(%s, 'fluxpg_keep_' || pg_backend_pid(), true)", name)
    except psycopg2.Error as error:
        logger.warning("The position of the slot %s cannot be kept: %s", name, error)
        return
    timer = threading.Timer(KEEP, connection.close)
    timer.daemon = True
    timer.start()


def _keep_catalog(connection: Any, xid: int) -> None:
    """Only a standby's feedback message can give a slot an older catalog_xmin, and psycopg2 has no call for it."""
    name = f"fluxpg_keep_{connection.get_backend_pid()}"
    position = _rows(connection, "SELECT pg_last_wal_replay_lsn() FROM pg_create_physical_replication_slot(%s, true, true)", name)[0][0]
    connection.cursor().execute(f"START_REPLICATION SLOT {name} PHYSICAL {position}")
    feedback = struct.pack("!cqIIII", b"h", 0, 0, 0, xid % XIDS, xid // XIDS)
    libpq, handle = ctypes.CDLL("libpq.so.5"), ctypes.c_void_p(connection.pgconn_ptr)
    libpq.PQputCopyData(handle, feedback, len(feedback))
    libpq.PQputCopyEnd(handle, None)


def complete(login: dict[str, Any], primary: dict[str, Any]) -> None:
    """Begins those copies again that only lack old catalog rows. The standby has these rows, because the original slot protects them."""
    try:
        with contextlib.closing(_connect(primary)) as remote:
            originals = {name: (lsn, xid) for name, lsn, xid in _rows(remote, POSITIONS)}
            newest = int(_rows(remote, "SELECT pg_snapshot_xmax(pg_current_snapshot())")[0][0])
        with contextlib.closing(_connect(login, replication="database")) as local:
            needed = [originals[name][1] for name, lsn, xid in _rows(local, UNFINISHED)
                      if name in originals and originals[name][0] >= lsn and 0 < (xid - originals[name][1]) % XIDS < XIDS // 2]
            if needed:
                _keep_catalog(local, min(newest - (newest - xid) % XIDS for xid in needed))
                _rows(local, f"SELECT pg_terminate_backend(pid) FROM ({WORKER}) worker")
                time.sleep(KEEP)
    except psycopg2.Error as error:
        logger.warning("The copies of failover slots cannot be completed now: %s", error)
