"""Notices when a dump is in the way of the application or of a failover."""
import time

from ...common.session import Session
from ..errors import Failed

NAME = "fluxpg dump"  # of the sessions that dump
LOOK_EVERY = 0.05  # seconds
# On a standby, the replay of a migration waits in the migration's place, and then the node's readers get old rows or none.
# A statement that drops, renames or copies a database waits without a lock, and fails after 5 s.
IS_IN_THE_WAY = r"""
WITH sessions AS (SELECT * FROM pg_stat_get_activity(NULL) WHERE pid <> pg_backend_pid())
SELECT EXISTS (SELECT FROM sessions WHERE CASE
  WHEN application_name = %s THEN false
  WHEN wait_event_type = 'Lock' AND wait_event IN ('relation', 'object', 'virtualxid')
    THEN pg_blocking_pids(pid) && ARRAY(SELECT pid FROM sessions WHERE application_name = %s)
  WHEN backend_type = 'startup' THEN wait_event ~ '^(BufferPin|RecoveryConflict)'
  WHEN state = 'active' AND query ~* '\m(create|drop|alter)\s+database\M'
    THEN EXISTS (SELECT FROM pg_locks l WHERE l.pid = sessions.pid AND classid = 'pg_database'::regclass
                 AND mode IN ('ShareLock', 'AccessExclusiveLock') AND objid IN (SELECT datid FROM sessions WHERE application_name = %s))
  END)"""
ROLE = "SELECT CASE WHEN pg_is_in_recovery() THEN (SELECT status FROM pg_stat_get_wal_receiver()) ELSE 'primary' END"


class InTheWay(Failed):
    """The dump of this database must begin again."""


class Interrupted(Failed):
    """The whole dump ends."""


class Watch:
    def __init__(self, session: Session) -> None:
        self.session = session
        self.role = session.value(ROLE)
        self.look_at = 0.0
        self.gives_way = True
        if self.role not in ("primary", "streaming"):
            raise Interrupted("this standby does not stream from a primary")

    def beat(self) -> None:
        if time.monotonic() < self.look_at:
            return
        if self.session.value(ROLE) != self.role:
            raise Interrupted("this standby has lost its primary")
        if self.gives_way and self.session.value(IS_IN_THE_WAY, NAME, NAME, NAME):
            raise InTheWay("other statements keep needing its tables for themselves")
        self.look_at = time.monotonic() + LOOK_EVERY

    def sleep(self, seconds: float) -> None:
        self.gives_way = False
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            self.beat()
            time.sleep(LOOK_EVERY)
