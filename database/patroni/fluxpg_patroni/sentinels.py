"""Duties that cannot wait for Patroni's loop, which sleeps for seconds and can hang with PostgreSQL. Each has a thread."""
import contextlib
import json
import logging
import os
import select
import threading
import time
from pathlib import Path
from typing import Any, Callable

from fluxpg.common.host import end_postgres

from . import server_messages

logger = logging.getLogger(__name__)

PERIOD = 0.5  # seconds
REPLACED_FOR = 3  # the loop has this time to stop a primary that was replaced
KEYLESS_FOR = 10  # and this time to renew a leader key that has expired

STREAMS = "SELECT status = 'streaming' FROM pg_catalog.pg_stat_get_wal_receiver()"
RECEIVER = "SELECT pid FROM pg_catalog.pg_stat_get_wal_receiver() WHERE status = 'streaming'"
# PostgreSQL does not tell who holds a pin or a tablespace, so then all transactions that are not brand-new end.
END_BLOCKERS = """
    SELECT reader.pid, pg_catalog.pg_terminate_backend(reader.pid)
    FROM pg_catalog.pg_stat_activity reader, pg_catalog.pg_stat_activity replay
    WHERE replay.backend_type = 'startup' AND reader.backend_type = 'client backend' AND reader.application_name !~ '^Patroni'
      AND reader.xact_start < pg_catalog.now() - interval '0.5 s'
      AND CASE WHEN replay.wait_event_type = 'Lock'
               THEN reader.pid IN (SELECT held.pid FROM pg_catalog.pg_locks held JOIN pg_catalog.pg_locks wanted USING (database, relation)
                                   WHERE held.granted AND wanted.pid = replay.pid AND NOT wanted.granted)
               ELSE replay.wait_event ~ '^(BufferPin|RecoveryConflict)' END"""


def start(duty: Callable[[Any], None], patroni: Any) -> None:
    def repeat() -> None:
        while not patroni.received_sigterm:
            try:
                duty(patroni)
            except Exception as error:  # the loop reports it if PostgreSQL or etcd do not answer
                logger.debug("%r failed: %r", duty, error)
            time.sleep(PERIOD)
    threading.Thread(target=repeat, daemon=True).start()


def watched_keys(dcs: Any) -> Any:
    """The cluster as etcd's watch has reported it. This sends no request, and leaves the loop's view alone."""
    return dcs._postgresql_cluster_loader(dcs.client_path(""))


class EndFormerPrimary:
    """Counts its turns instead of reading a clock, so that time in which all of Patroni stood still does not count."""

    def __init__(self) -> None:
        self._replaced = self._keyless = 0.0

    def __call__(self, patroni: Any) -> None:
        ha, postgresql = patroni.ha, patroni.postgresql
        postmaster = postgresql._postmaster_proc  # is_running() may read the disk
        leads = postmaster and not postmaster.is_single_user and postgresql.role == "primary" and not postgresql.bootstrapping \
            and not ha.is_paused()
        self._keyless = self._keyless + PERIOD if leads and postgresql.state == "running" and not ha.is_leader() else 0
        self._replaced = self._replaced + PERIOD if leads and self._is_replaced(patroni) else 0
        if self._replaced > PERIOD:
            ha.set_is_leader(False)  # the proxies ask for this
        if (self._replaced > REPLACED_FOR or self._keyless > KEYLESS_FOR) and postmaster.is_running():
            logger.warning("Killing PostgreSQL, because it has lost the leader key and does not stop")
            postmaster.signal_kill()

    @staticmethod
    def _is_replaced(patroni: Any) -> bool:
        cache = patroni.dcs._client._kv_cache
        if not cache._is_ready or (cache.get(cache._leader_key) or {}).get("value") == cache._name:
            return False
        keys, name = watched_keys(patroni.dcs), patroni.postgresql.name
        return bool(name in keys.sync.absent if keys.is_unlocked() else keys.leader.name != name)


def notice_crash(patroni: Any) -> None:
    postmaster = patroni.postgresql._postmaster_proc
    if postmaster and patroni.postgresql.state == "running" and not postmaster.is_running():
        patroni.ha.wakeup()


def notice_reload(patroni: Any) -> None:
    """The signal's handler cannot wake the loop itself, because it may interrupt the loop while that holds the event's lock."""
    if patroni._received_sighup:
        patroni.ha.wakeup()


def end_orphans(data_dir: str) -> None:
    """A busy session outlives its postmaster, and PostgreSQL does not start beside it."""
    end_postgres(Path(data_dir), patience=0)


def return_to_own_etcd(patroni: Any) -> None:
    client = patroni.dcs._client
    own = client._config["hosts"][0]
    if client._base_uri == own or own not in client._machines_cache:
        return
    # Only a member that follows a leader and applies its log answers this linearizable read.
    answer = client.http.urlopen("POST", f"{own}{client.version_prefix}/kv/range", body=json.dumps({"key": "AA=="}), timeout=2, retries=0)
    if answer.status == 200:
        client.set_base_uri(own)
        time.sleep(10)  # it may fail again at the next write


def end_blocking_readers(patroni: Any) -> None:
    postgresql = patroni.postgresql
    if postgresql.state != "running" or postgresql.role not in ("replica", "promoted") or patroni.ha.is_paused():
        return
    if not patroni.api.query(STREAMS)[0][0]:
        for process, _ in patroni.api.query(END_BLOCKERS):
            logger.warning("Ended session %d, because it kept this standby from following a primary or becoming one", process)
            server_messages.tell_of_cancel(f"ends the session {process}, which kept it from following a primary or becoming one")


def connect_to_voters(patroni: Any) -> None:
    """Sleeps until the stream ends. A voter's HAProxy answers this request itself, and keeps the connection for 5 s."""
    def connect(member: Any) -> None:
        with contextlib.suppress(Exception):  # the vote then opens its own connection
            patroni.request(member, "OPTIONS", "replica", timeout=2, retries=0)

    postgresql = patroni.postgresql
    if (postgresql.state, postgresql.role) != ("running", "replica") or not (receivers := patroni.api.query(RECEIVER)):
        return
    receiver = os.pidfd_open(receivers[0][0])
    try:
        select.select([receiver], [], [])
    finally:
        os.close(receiver)
    keys = patroni.ha.cluster
    if postgresql.state == "running" and not keys.is_unlocked() and not patroni.received_sigterm:
        for member in keys.members:
            if member.name != postgresql.name and keys.sync.matches(member.name):
                threading.Thread(target=connect, args=(member,), daemon=True).start()
                patroni.ha._race.callbacks.start(member)
