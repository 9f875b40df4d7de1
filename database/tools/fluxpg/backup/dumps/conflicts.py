"""Notices when a dump is in the way of the application or of a failover."""
import time

from ...common.session import Session
from ..errors import Failed

NAME = "fluxpg dump"  # of the sessions that dump
LOOK_EVERY = 0.05  # seconds
# On a standby, the replay of a migration waits in the migration's place, and then the node's readers get old rows or none.
# pg_blocking_pids() does not know that process. A statement that drops, renames or copies a database waits without a lock, and fails
# after 5 s. Reading pg_locks is costly, so that happens only for such sessions.
IS_IN_THE_WAY = r"""
WITH sessions AS (SELECT * FROM pg_stat_get_activity(NULL) WHERE pid <> pg_backend_pid()),
     ours AS (SELECT pid, datid FROM sessions WHERE application_name = %s)
SELECT EXISTS (SELECT FROM sessions s WHERE pid NOT IN (SELECT pid FROM ours) AND CASE
  WHEN backend_type = 'startup' AND wait_event_type = 'Lock'
    THEN EXISTS (SELECT FROM pg_locks wanted JOIN pg_locks held USING (database, relation)
                 WHERE wanted.pid = s.pid AND NOT wanted.granted AND held.granted AND held.pid IN (SELECT pid FROM ours))
  WHEN backend_type = 'startup' THEN wait_event ~ '^(BufferPin|RecoveryConflict)'
  WHEN wait_event_type = 'Lock' AND wait_event IN ('relation', 'object', 'virtualxid')
    THEN pg_blocking_pids(pid) && ARRAY(SELECT pid FROM ours)
  WHEN state = 'active' AND query ~* '\m(create|drop|alter)\s+database\M'
    THEN EXISTS (SELECT FROM pg_locks held WHERE held.pid = s.pid AND classid = 'pg_database'::regclass
                 AND mode IN ('ShareLock', 'AccessExclusiveLock') AND objid IN (SELECT datid FROM ours))
  END)"""
BACKLOG = "SELECT pg_last_wal_receive_lsn() - pg_last_wal_replay_lsn()"
ROLE = "SELECT CASE WHEN pg_is_in_recovery() THEN (SELECT status FROM pg_stat_get_wal_receiver()) ELSE 'primary' END"


class InTheWay(Failed):
    """The dump of this database must begin again."""


class Interrupted(Failed):
    """The whole dump ends."""


class Watch:
    def __init__(self, session: Session) -> None:
        self.session = session
        self.role = session.value(ROLE)
        session.configure({"jit": "off"})
        self.look_at = 0.0
        self.backlog: int | None = None  # the dump gives way once so much WAL waits to be replayed; None: it holds no lock
        if self.role not in ("primary", "streaming"):
            raise Interrupted("this standby does not stream from a primary")

    def beat(self) -> None:
        if time.monotonic() < self.look_at:
            return
        if self.session.value(ROLE) != self.role:
            raise Interrupted("this standby has lost its primary")
        gives_way = self.backlog == 0 or (self.backlog is not None and self.session.value(BACKLOG) >= self.backlog)
        if gives_way and self.session.value(IS_IN_THE_WAY, NAME):
            raise InTheWay("other statements keep needing its tables for themselves")
        self.look_at = time.monotonic() + LOOK_EVERY

    def sleep(self, seconds: float) -> None:
        self.backlog = None
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            self.beat()
            time.sleep(LOOK_EVERY)
