"""Reads a folder of WAL files with pg_waldump. It needs neither a server nor a control file."""
import errno
import functools
import os
import re
import subprocess
import sys
from pathlib import Path

from .errors import Failed
from .wal import SEGMENT_NAME, SEGMENT_SIZE, Segment, parse_lsn

PAGE_ADDRESS = slice(8, 16)  # in the header of a page
RECORD = re.compile(r"^rmgr: .*?, lsn: (\w+/\w+), prev ", re.MULTILINE)


class WalFiles:
    """A file that is there but cannot be read raises OSError, because it must not pass for the end of the WAL.

    With `skips_unreadable`, the answers are about the part that the disk still delivers.
    """

    def __init__(self, folder: Path, pg_waldump: Path, segment_size: int = SEGMENT_SIZE, skips_unreadable: bool = False) -> None:
        self.folder, self.pg_waldump, self.segment_size = folder, pg_waldump, segment_size
        self.skips_unreadable = skips_unreadable

    def path(self, timeline: int, lsn: int) -> Path:
        return self.folder / f"{timeline:08X}{lsn >> 32:08X}{(lsn & 0xFFFFFFFF) // self.segment_size:08X}"

    def read(self, timeline: int, lsn: int, size: int) -> bytes:
        try:
            with open(self.path(timeline, lsn), "rb") as file:
                return os.pread(file.fileno(), size, lsn % self.segment_size)
        except OSError as error:
            if self.skips_unreadable or isinstance(error, FileNotFoundError | IsADirectoryError):
                return b""
            raise

    def has(self, timeline: int, lsn: int) -> bool:
        """True if that segment is in use. PostgreSQL also keeps empty and old files under future names."""
        begin = lsn - lsn % self.segment_size
        return self.read(timeline, begin, PAGE_ADDRESS.stop)[PAGE_ADDRESS] == begin.to_bytes(8, sys.byteorder)

    @functools.cached_property
    def segments(self) -> list[Segment]:
        """Those in use, the newest first. Only for segments of the usual size."""
        names = os.listdir(self.folder) if self.folder.is_dir() else []
        found = [Segment.parse(name) for name in names if re.fullmatch(SEGMENT_NAME, name)]
        in_use = [segment for segment in found if self.has(segment.timeline, segment.number * self.segment_size)]
        return sorted(in_use, key=lambda segment: (segment.number, segment.timeline), reverse=True)

    def _run(self, *arguments: str | Path) -> "subprocess.CompletedProcess[str]":
        """Name no file that is not in use, because pg_waldump would wait 5 s for it."""
        done = subprocess.run([self.pg_waldump, *arguments], capture_output=True, text=True, errors="replace",
                              env={"LC_ALL": "C", "TZ": "UTC"})
        if done.returncode not in (0, 1):  # to pg_waldump, the normal end of the WAL is an error
            raise Failed(f"pg_waldump ended with {done.returncode}")
        if os.strerror(errno.EIO) in done.stderr and not self.skips_unreadable:
            raise OSError(errno.EIO, done.stderr.strip())
        return done

    def dump(self, segment: Segment, *options: str) -> str:
        """Of the valid records. The last one of a file may end in the next."""
        begin = segment.number * self.segment_size
        files = [self.path(segment.timeline, lsn) for lsn in (begin, begin + self.segment_size)]
        has_next = self.has(segment.timeline, begin + self.segment_size)
        return self._run(*options, *(files if has_next else files[:1])).stdout

    def positions(self, segment: Segment, *options: str) -> list[int]:
        """Where those records begin."""
        return [parse_lsn(lsn) for lsn in RECORD.findall(self.dump(segment, *options))]

    def end_of_records(self, timeline: int, begin: int) -> int:
        """Where the valid records that follow `begin` end."""
        if not self.has(timeline, begin):
            return begin
        last = begin
        while self.has(timeline, last + self.segment_size):
            last += self.segment_size
        start = f"--start={begin >> 32:X}/{begin & 0xFFFFFFFF:X}"
        done = self._run("--stats", start, self.path(timeline, begin), self.path(timeline, last))
        read = re.search(r"WAL statistics between \S+ and (\S+):", done.stdout)
        if read and (done.returncode == 0 or "error in WAL record" in done.stderr):
            return parse_lsn(read[1])
        if "could not find a valid record after" in done.stderr:
            return begin
        raise Failed(f"pg_waldump ended with {done.returncode}: {done.stderr.strip()}")
