"""Reads from a stored WAL segment when it was written, and where its timeline began."""
import ctypes
import datetime
import re
import tempfile
from pathlib import Path
from typing import NamedTuple

from ..common.wal import SEGMENT_SIZE, Fork, Segment, parse_lsn
from ..common.wal_files import WalFiles
from .inventory import Life


class Records(NamedTuple):
    """By timeline: after quick failovers, one segment has the records of several."""
    lives: dict[int, Life]
    forks: dict[int, Fork]

    @property
    def last(self) -> float:
        return max((life.last for life in self.lives.values()), default=0)


def parse(dump: str, timeline: int) -> Records:
    """Reads the output of pg_waldump for a segment of that timeline, from its end."""
    found = Records({}, {})
    for line in reversed(dump.splitlines()):
        if stamp := re.search(r"desc: (?:COMMIT|ABORT|END_OF_RECOVERY).*? (\d{4}-\d\d-\d\d [\d:.]+) UTC", line):
            time = datetime.datetime.fromisoformat(stamp[1] + "+00:00").timestamp()
            found.lives[timeline] = Life.of(time, *found.lives.get(timeline, ()))
        change = re.search(r"lsn: (\S+), prev \S+ desc: (?:END_OF_RECOVERY|CHECKPOINT_SHUTDOWN \S+ \S+) tli (\d+); prev tli (\d+)", line)
        if change and int(change[3]) < int(change[2]):
            timeline = int(change[3])
            found.forks[int(change[2])] = Fork(timeline, parse_lsn(change[1]))
    if found.forks:  # the oldest timeline here is dated by its own segments, which a plan can read without knowing this fork
        found.lives.pop(timeline, None)
    return found


def dump(programs: Path, segment: Segment, compressed: bytes) -> str:
    """What pg_waldump says. A damaged segment has no records."""
    # pgBackRest unpacks WAL only into a data directory, and there is none before a restore. This is the library that it uses.
    unpack = ctypes.CDLL("libzstd.so.1").ZSTD_decompress
    unpack.argtypes, unpack.restype = [ctypes.c_char_p, ctypes.c_size_t] * 2, ctypes.c_size_t
    content = ctypes.create_string_buffer(SEGMENT_SIZE)
    if unpack(content, SEGMENT_SIZE, compressed, len(compressed)) != SEGMENT_SIZE:
        return ""
    with tempfile.TemporaryDirectory() as scratch:
        Path(scratch, str(segment)).write_bytes(content.raw)
        return WalFiles(Path(scratch), programs / "pg_waldump").dump(segment, "--rmgr=XLOG", "--rmgr=Transaction")
