"""Gives a recovering PostgreSQL the planned segments, and no others.

Where a segment is missing, PostgreSQL would take that of an older timeline, with writes that the cluster has dropped.
The read-ahead of pgBackRest 2.55 is not used: it can time out at a change of timeline.
"""
import re
import shlex
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from ..common.wal import SEGMENT_NAME, Segment
from . import pgbackrest
from .errors import Failed, Unavailable

AHEAD = 8  # segments


class Feed:
    def __init__(self, scratch: Path, stanza: pgbackrest.Stanza, data: Path, segments: tuple[Segment, ...]) -> None:
        self.scratch, self.stanza, self.segments = scratch, stanza, segments
        self.get = ["--no-archive-async", f"--pg1-path={data}", "archive-get"]
        self.threads = ThreadPoolExecutor(AHEAD)  # they mostly wait for the network
        self.ordered = self.position = 0  # indices of the last segment that is fetched ahead, and of the last one asked for
        (scratch / "planned").write_text("".join(f"{segment}\n" for segment in segments))
        self.asked = (scratch / "asked").open("w+")

    def restore_command(self) -> str:
        here, get = shlex.quote(str(self.scratch)), shlex.join([*self.stanza.command(), *self.get])
        patiently = shlex.join([sys.executable, "-m", "fluxpg.backup.retries", *self.stanza, *self.get])
        return (f'echo %f >> {here}/asked; grep -qx %f {here}/planned || exit 1; mv {here}/%f.ahead "%p" 2>/dev/null || '
                f'{get} %f "%p" 2>/dev/null || {patiently} %f "%p" 2> {here}/%f.error')

    def rewind(self) -> None:
        """For another start of PostgreSQL."""
        self.ordered = self.position = 0

    def stuck_at(self) -> Segment | None:
        """The segment that PostgreSQL has not read to its end. It asks for the next one only after the last valid record."""
        for name in re.findall(SEGMENT_NAME, self.asked.read()):
            self.position = max(self.position, Segment.parse(name).number - self.segments[0].number)
        return self.segments[self.position] if self.position < len(self.segments) else None

    def require_delivered(self) -> None:
        """PostgreSQL takes a segment that it does not get for the end of the WAL, or for a backup that does not start."""
        for file in sorted(self.scratch.glob("*.error")):
            kind, _, reason = file.read_text(errors="replace").strip().partition("\n")
            if kind == Unavailable.__name__:
                raise Unavailable(reason)
            if kind:
                raise Failed(f"the archive could not be read to its end: {pgbackrest.sentence(reason or kind)}. "
                             f"If WAL file {file.stem} is damaged, move it out of the repository")

    def read_ahead(self) -> None:
        if not (current := self.stuck_at()):
            return
        for file in self.scratch.glob("*.ahead"):
            if Segment.parse(file.name).number < current.number:  # it came too late
                file.unlink(missing_ok=True)
        for index in range(max(self.ordered, self.position) + 1, min(self.position + AHEAD + 1, len(self.segments))):
            self.ordered = index
            self.threads.submit(self._fetch, index)

    def _fetch(self, index: int) -> None:
        """If this fails, the restore_command tries again and keeps the reason."""
        if index > self.position:
            file = self.fetch(self.segments[index])
            file.rename(file.with_suffix(".ahead"))

    def fetch(self, segment: Segment) -> Path:
        pgbackrest.run(self.stanza, *self.get, str(segment), str(self.scratch / str(segment)))
        return self.scratch / str(segment)

    def close(self) -> None:
        self.threads.shutdown(cancel_futures=True)
        self.asked.close()
