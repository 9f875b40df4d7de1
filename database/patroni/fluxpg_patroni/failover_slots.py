"""Keeps PostgreSQL's settings for failover slots in step with the cluster. Does nothing unless wal_level is logical."""
import contextlib
import logging
import os
import re
import signal
import threading
from typing import Any, Callable

import psutil

from . import planned_stop, slot_copies

logger = logging.getLogger(__name__)

HOLD = "standbys_not_known_yet"  # no slot has this name, so consumers wait
LAST_CHANGES_SECONDS = 15  # for the consumers before an upgrade, which fails if a slot has changes left


def end_consumers(postmaster: psutil.Process) -> None:
    """A shutdown waits until each consumer has confirmed all changes, which some never do."""
    if not planned_stop.is_for_upgrade():
        return _end_senders(postmaster)
    timer = threading.Timer(LAST_CHANGES_SECONDS, _end_senders, [postmaster])
    timer.daemon = True
    timer.start()


def _end_senders(postmaster: psutil.Process) -> None:
    """Only the senders of consumers name a database."""
    with contextlib.suppress(psutil.Error):
        for child in postmaster.children():
            with contextlib.suppress(psutil.Error):
                if re.match(r"postgres: (\S+: )?walsender \S+ .+ (\S+\(\d+\)|\[local\])", " ".join(child.cmdline())):
                    child.terminate()


class FailoverSlots:
    def __init__(self, postgresql: Any, slot_of: Callable[[str], str]) -> None:
        self._postgresql, self._slot_of = postgresql, slot_of
        self._wait_for, self._copies = HOLD, False
        self._logical = False  # as PostgreSQL runs, which differs from its configuration until a restart
        self._checked: Any = None  # the postmaster of which that is known
        self._helper = threading.Thread()

    def settings(self, wal_level: str) -> dict[str, str]:
        """What postgresql.conf needs in addition."""
        if self._postgresql.major_version < 170000 or not (self._logical or wal_level == "logical"):
            return {}
        return {"synchronized_standby_slots": self._wait_for, "sync_replication_slots": "on" if self._copies else "off",
                "hot_standby_feedback": "on"}

    def look(self, cluster: Any, patronis_slots: dict[str, Any], strict: bool) -> None:
        """Runs in each loop of Patroni."""
        postgresql = self._postgresql
        before = (self._logical, self._wait_for, self._copies)
        if (postmaster := postgresql.is_running()) != self._checked:
            self._logical = postgresql.major_version >= 170000 and self._rows("SHOW wal_level")[0][0] == "logical"
            self._checked = postmaster
        if not self._logical:
            self._wait_for, self._copies = HOLD, False
        elif postgresql.is_primary():
            self._wait_for, self._copies = self._successors(cluster) or (HOLD if strict else ""), False
        else:
            self._wait_for = HOLD
            if cluster.leader and cluster.leader.name != postgresql.name and postgresql.replication_state() == "streaming":
                self._follow(cluster.leader, patronis_slots)
                self._copies = True
        if before != (self._logical, self._wait_for, self._copies):
            postgresql.config.write_postgresql_conf()
            postgresql.reload()

    def _rows(self, statement: str) -> list[Any]:
        return list(self._postgresql.query(statement, retry=False))

    def _successors(self, cluster: Any) -> str:
        """A consumer that is ahead of the next primary would skip its first changes.

        So consumers wait for all standbys that vote or stream. A dead one leaves this list when commits stop counting on it.
        """
        streaming = {name for name, in self._rows("SELECT application_name FROM pg_stat_replication JOIN pg_replication_slots "
                                                  "ON active_pid = pid WHERE state = 'streaming' AND slot_type = 'physical'")}
        names = set(cluster.sync.voters) | (streaming & {member.name for member in cluster.members})
        return ",".join(sorted(self._slot_of(name) for name in names - {self._postgresql.name}))

    def _follow(self, leader: Any, patronis_slots: dict[str, Any]) -> None:
        # PostgreSQL's worker would sleep for up to 30 s, and a failover repeats the changes since its last round.
        for pid, in self._rows(slot_copies.WORKER):
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGUSR1)  # only wakes it
        login = self._postgresql.connection_pool.conn_kwargs
        for name, database, failover in self._rows("SELECT slot_name, database, failover FROM pg_replication_slots "
                                                   "WHERE slot_type = 'logical' AND NOT synced AND NOT active"):
            if name not in patronis_slots:
                logger.info("Dropping the logical slot %s, because this node is a standby", name)
                if failover:
                    slot_copies.keep_position({**login, "dbname": database}, name)
                self._postgresql.slots_handler.drop_replication_slot(name)
        if not self._helper.is_alive() and self._rows(slot_copies.UNFINISHED):
            primary = leader.conn_kwargs(self._postgresql.config.replication)
            self._helper = threading.Thread(target=slot_copies.complete, args=(login, primary), daemon=True)
            self._helper.start()
