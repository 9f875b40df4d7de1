"""Finds the end of the WAL on a running standby's disk, whether it is replayed or not.

PostgreSQL only asks the primary for WAL after it has replayed all that it has. Until then it does not know how much that is, and
pg_waldump must read it.
"""
import logging
import threading
from pathlib import Path
from typing import Any, Callable, NamedTuple

from fluxpg.common.errors import Failed
from fluxpg.common.wal_files import WalFiles
from patroni import psycopg
from patroni.exceptions import PostgresConnectionException

from . import timelines

logger = logging.getLogger(__name__)


class Position(NamedTuple):
    timeline: int
    lsn: int


class Standby(NamedTuple):
    """What PostgreSQL says about itself: the row of QUERY."""
    started: str
    segment_size: int
    timeline: int  # that of `replayed`, or an earlier one
    replayed: int
    received: int | None  # None: it has not asked a primary since its start


QUERY = """SELECT pg_catalog.pg_postmaster_start_time()::text, bytes_per_wal_segment, timeline_id,
                  (pg_catalog.pg_last_wal_replay_lsn() - '0/0')::bigint, (pg_catalog.pg_last_wal_receive_lsn() - '0/0')::bigint
           FROM pg_catalog.pg_control_init(), pg_catalog.pg_control_checkpoint()"""


class WalEnd:
    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._started = ""
        self._verified: dict[int, int] = {}  # for each timeline, so that a long backlog is read only once after a start

    def ask(self, postgresql: Any, query: Callable[[str], Any], timeline: int | None) -> Position | None:
        """Returns None if the end is unknown. `timeline` is the one that the standby replays."""
        try:
            standby = Standby(*query(QUERY)[0])
        except (psycopg.Error, PostgresConnectionException) as error:
            logger.warning("PostgreSQL does not tell its position: %s", error)
            return None
        standby = standby._replace(timeline=max(standby.timeline, timeline or 0))
        return self.find(postgresql.pgcommand("pg_waldump"), postgresql.wal_dir, standby)

    def find(self, pg_waldump: str, wal_dir: str, standby: Standby) -> Position | None:
        """Returns None if the WAL cannot be read."""
        with self._lock:
            if standby.started != self._started:
                self._started, self._verified = standby.started, {}
            try:
                return self._find(WalFiles(Path(wal_dir), Path(pg_waldump), standby.segment_size), standby)
            except (Failed, OSError, ValueError, IndexError) as error:
                logger.warning("This node takes no part in elections, because the end of its WAL is unknown: %s", error)
                return None

    def _find(self, segments: WalFiles, standby: Standby) -> Position:
        for timeline, history in sorted(timelines.histories(str(segments.folder)).items(), reverse=True):
            if timeline <= standby.timeline:
                break
            # A standby fetches the history of a timeline long before it may have any of its WAL.
            ends = timelines.ancestors(history)
            if standby.timeline in ends:
                begin = ends[max(ends)]
                if (end := self._read_on(segments, timeline, begin)) > begin:
                    return Position(timeline, end)
        if standby.received is not None:
            return Position(standby.timeline, max(standby.received, standby.replayed))
        end = self._read_on(segments, standby.timeline, standby.replayed)
        if not segments.has(standby.timeline, end - 1):
            raise OSError(f"{segments.path(standby.timeline, end - 1)} is missing")
        return Position(standby.timeline, end)

    def _read_on(self, segments: WalFiles, timeline: int, begin: int) -> int:
        self._verified[timeline] = segments.end_of_records(timeline, max(begin, self._verified.get(timeline, 0)))
        return self._verified[timeline]
