"""Segments and timelines of PostgreSQL's WAL. No I/O."""
import datetime
import re
from collections.abc import Mapping
from typing import NamedTuple

SEGMENT_SIZE = 1 << 24
SEGMENT_NAME = "[0-9A-F]{24}"


class Segment(NamedTuple):
    timeline: int
    number: int

    @staticmethod
    def parse(name: str) -> "Segment":
        return Segment(int(name[:8], 16), int(name[8:16], 16) * 256 + int(name[16:24], 16))

    def __str__(self) -> str:
        return f"{self.timeline:08X}{self.number // 256:08X}{self.number % 256:08X}"


class Fork(NamedTuple):
    """Where a timeline began. Each promotion and each restore begins one."""
    parent: int
    lsn: int
    reason: str = "no recovery target specified"


class CopyEnd(NamedTuple):
    """How far a copy of the database reaches, as fluxpgd compares it."""
    timeline: int = 0  # 0: there is no copy
    lsn: int = 0
    last_commit_ms: int = 0  # the copy has all commits before that unix time


def last_commit_in(dump: str, timeline: int) -> CopyEnd | None:
    """`dump` is the output of pg_waldump with TZ=UTC."""
    found = re.findall(r"lsn: (\S+), prev \S+ desc: COMMIT(?:_PREPARED \d+:)? (\d{4}-\d\d-\d\d [\d:.]+) UTC", dump)
    if not found:
        return None
    lsn, time = found[-1]
    return CopyEnd(timeline, parse_lsn(lsn), int(datetime.datetime.fromisoformat(time + "+00:00").timestamp() * 1000))


def parse_lsn(text: str) -> int:
    high, low = text.split("/")
    return int(high, 16) << 32 | int(low, 16)


def history_name(timeline: int) -> str:
    return f"{timeline:08X}.history"


def forks_in(history: str, strict: bool = False) -> list[Fork]:
    """With `strict`, a damaged line raises ValueError. Otherwise it is left out."""
    rows = re.findall(r"^[ \t]*(\d+)[ \t]+([0-9A-Fa-f]+/[0-9A-Fa-f]+)\t?(.*)", history, re.M)
    if strict and len(rows) != len(re.findall(r"^[ \t]*[^#\s]", history, re.M)):
        raise ValueError("a timeline's history is damaged")
    return [Fork(int(parent), parse_lsn(lsn), reason) for parent, lsn, reason in rows]


def parse_history(timeline: int, text: str) -> dict[int, Fork]:
    """The forks of a timeline and of its ancestors, from its history file."""
    forks = forks_in(text)
    children = [fork.parent for fork in forks[1:]] + [timeline]
    return {child: fork for child, fork in zip(children, forks) if fork.parent < child}


def format_history(timeline: int, forks: Mapping[int, Fork]) -> str:
    lines = []
    while timeline in forks:
        timeline, lsn, reason = forks[timeline]
        lines.append(f"{timeline}\t{lsn >> 32:X}/{lsn & 0xFFFFFFFF:X}\t{reason}\n")
    return "\n".join(reversed(lines))


class Lineage:
    """A timeline with those parts of its known ancestors that lead to it."""

    def __init__(self, timeline: int, forks: Mapping[int, Fork]) -> None:
        self.timeline = timeline
        self.parts: dict[int, range] = {}  # the LSNs of each timeline, the newest one first
        end = 1 << 64
        while timeline in forks:
            # A restore names its target timeline as the parent, even if it has stopped before that one began.
            begin = min(forks[timeline].lsn, end)
            self.parts[timeline] = range(begin, end)
            timeline, end = forks[timeline].parent, begin
        self.parts[timeline] = range(0, end)

    def end_of(self, timeline: int) -> int:
        """The LSN at which the lineage leaves that timeline; 0 if it is not on it."""
        part = self.parts.get(timeline)
        return part.stop if part else 0

    def segment(self, number: int) -> Segment:
        """The file to read. A new timeline's first segment begins with a copy of what its parent wrote there."""
        return Segment(next(timeline for timeline, part in self.parts.items() if part.start // SEGMENT_SIZE <= number), number)
