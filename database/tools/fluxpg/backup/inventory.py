"""What a stanza holds. No I/O. The times of its objects are left out, because a copy of the bucket changes them."""
import dataclasses
import functools
from collections.abc import Mapping
from typing import NamedTuple

from ..common.wal import SEGMENT_SIZE, Fork, Lineage, Segment


class Backup(NamedTuple):
    label: str
    kind: str  # full, diff or incr
    started: float
    stopped: float
    timeline: int
    start_lsn: int
    stop_lsn: int
    size: int = 0
    stored: int = 0
    damaged_pages: bool = False
    needs: tuple[str, ...] = ()  # the backups that have the rest of its files

    def is_ahead(self, now: float) -> bool:
        """True if a clock was wrong by more than a day."""
        return self.started > now + 86400

    @property
    def numbers(self) -> range:
        """Of the segments without which the backup does not start."""
        return range(self.start_lsn // SEGMENT_SIZE, (self.stop_lsn - 1) // SEGMENT_SIZE + 1)

    def is_on(self, lineage: Lineage) -> bool:
        return self.stop_lsn <= lineage.end_of(self.timeline) and self.start_lsn in lineage.parts[self.timeline]


class Life(NamedTuple):
    """The first and the last time at which a timeline is known to have had a primary."""
    first: float
    last: float

    @staticmethod
    def of(*times: float) -> "Life":
        return Life(min(times), max(times))


@dataclasses.dataclass(frozen=True)
class Inventory:
    backups: tuple[Backup, ...] = ()  # oldest first
    segments: frozenset[Segment] = frozenset()
    refused: frozenset[Segment] = frozenset()  # a primary had another content for these
    forks: Mapping[int, Fork] = dataclasses.field(default_factory=dict)
    lives: Mapping[int, Life] = dataclasses.field(default_factory=dict)  # from the records in the WAL
    histories: Mapping[int, str] = dataclasses.field(default_factory=dict)  # the files as they are stored
    database: int = 0  # the system identifier; 0 in a new repository
    major: int = 0

    @functools.cached_property
    def ends(self) -> dict[int, int]:
        """For each timeline, the number after the last segment that is known to have been written."""
        written = [*self.segments, *(Segment(backup.timeline, backup.numbers[-1]) for backup in self.backups)]
        return {segment.timeline: segment.number + 1 for segment in sorted(written)}

    @functools.cached_property
    def lineages(self) -> dict[int, Lineage]:
        return {timeline: Lineage(timeline, self.forks) for timeline in {*self.ends, *self.forks, *self.lives}}

    def life(self, timeline: int) -> Life | None:
        times = [*self.lives.get(timeline, ()), *(backup.started for backup in self.backups if backup.timeline == timeline)]
        return Life.of(*times) if times else None

    def trusts(self, segment: Segment) -> bool:
        return segment in self.segments and segment not in self.refused
