"""Finds the end of the WAL on a running standby's disk, whether it is replayed or not.

PostgreSQL only asks the primary for WAL after it has replayed all that it has. Until then it does not know how much that is, and
pg_waldump must read it.
"""
import logging
import re
import subprocess
import sys
import threading
from pathlib import Path
from typing import Any, Callable, NamedTuple

from fluxpg.common.wal import parse_lsn
from patroni import psycopg
from patroni.exceptions import PostgresConnectionException

from . import timelines

logger = logging.getLogger(__name__)

PAGE_ADDRESS = slice(8, 16)  # in the header of a page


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
                return self._find(Segments(pg_waldump, wal_dir, standby.segment_size), standby)
            except (OSError, ValueError, IndexError) as error:
                logger.warning("This node takes no part in elections, because the end of its WAL is unknown: %s", error)
                return None

    def _find(self, segments: "Segments", standby: Standby) -> Position:
        for timeline, history in sorted(timelines.histories(segments.wal_dir).items(), reverse=True):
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

    def _read_on(self, segments: "Segments", timeline: int, begin: int) -> int:
        self._verified[timeline] = segments.end_of_records(timeline, max(begin, self._verified.get(timeline, 0)))
        return self._verified[timeline]


class Segments(NamedTuple):
    pg_waldump: str
    wal_dir: str
    size: int

    def path(self, timeline: int, lsn: int) -> Path:
        return Path(self.wal_dir, f"{timeline:08X}{lsn >> 32:08X}{(lsn & 0xFFFFFFFF) // self.size:08X}")

    def has(self, timeline: int, lsn: int) -> bool:
        """True if the segment is in use. PostgreSQL also keeps empty and old ones under future names."""
        try:
            with open(self.path(timeline, lsn), "rb") as file:
                return int.from_bytes(file.read(PAGE_ADDRESS.stop)[PAGE_ADDRESS], sys.byteorder) == lsn - lsn % self.size
        except FileNotFoundError:
            return False

    def end_of_records(self, timeline: int, begin: int) -> int:
        if not self.has(timeline, begin):
            return begin
        last = begin
        while self.has(timeline, last + self.size):  # pg_waldump would wait 5 s for a segment that does not exist
            last += self.size
        done = subprocess.run([self.pg_waldump, "--stats", f"--start={begin >> 32:X}/{begin & 0xFFFFFFFF:X}",
                               self.path(timeline, begin), self.path(timeline, last)], capture_output=True, text=True, env={"LC_ALL": "C"})
        # To pg_waldump, the normal end of the WAL is an error.
        read = re.search(r"WAL statistics between \S+ and (\S+):", done.stdout)
        if read and (done.returncode == 0 or "error in WAL record" in done.stderr):
            return parse_lsn(read[1])
        if "could not find a valid record after" in done.stderr:
            return begin
        raise OSError(f"pg_waldump ended with {done.returncode}: {done.stderr.strip()}")
