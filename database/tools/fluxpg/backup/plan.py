"""Decides what can be restored, for RESTORE, `backup check`, `backup list` and `status`. No I/O."""
import itertools
import math
from typing import NamedTuple

from ..common.text import utc
from ..common.wal import SEGMENT_SIZE, Lineage, Segment, history_name
from .errors import Failed
from .inventory import Backup, Inventory

LATEST = math.inf
# Seconds. A primary that was replaced may write on until it notices, and the clocks of two hosts differ.
OVERLAP = 60


class Plan(NamedTuple):
    backup: Backup
    timeline: int
    segments: tuple[Segment, ...]  # all that recovery may read, in order and without a gap
    missing: str  # why the segments may end before the moment; empty if they have all that is known to have been written
    left_out: str  # what the repository has beside this timeline


def plan(inventory: Inventory, moment: float = LATEST, failed: frozenset[str] = frozenset()) -> Plan:
    """How to get the database as it was at that moment, or as near to it as possible. Fails if no backup starts.

    Begins with the newest backup that has neither damaged pages nor `failed`, if that leads as far as the newest one.
    """
    earlier = [backup for backup in inventory.backups if backup.stopped < moment]
    if not earlier:
        raise Failed("the repository has no backup" + (" from before that time" if inventory.backups else ""))
    timelines = _in_use(inventory, earlier, moment)
    for timeline in timelines if moment == LATEST else timelines[:1]:  # another one would pass the moment with other rows
        undated = _undated(inventory, timeline, moment)
        lineage = _with_successor(inventory, timeline, undated or max(inventory.lineages))
        if usable := [backup for backup in reversed(earlier) if starts(inventory, backup, lineage)]:
            segments, missing = _replay(inventory, usable[0], lineage, moment)
            preferred = sorted(usable, key=lambda backup: (backup.label in failed, backup.damaged_pages))
            backup = next(backup for backup in preferred if _replay(inventory, backup, lineage, moment)[1] == missing)
            segments = segments if backup is usable[0] else _replay(inventory, backup, lineage, moment)[0]
            if timeline != timelines[0]:
                missing = missing or _unreachable(inventory, timelines[0])
            if undated:
                missing = missing or f"the repository lacks the beginning of timeline {undated}"
            return Plan(backup, lineage.timeline, segments, missing, _left_out(inventory, lineage, earlier[-1], moment))
    if not all(backup.is_on(inventory.lineages[timelines[0]]) for backup in earlier):
        raise Failed(_unreachable(inventory, timelines[0]))
    raise Failed(f"no backup can be restored: the repository lacks WAL that was written during the backup of {utc(earlier[-1].stopped)}")


def starts(inventory: Inventory, backup: Backup, lineage: Lineage) -> bool:
    """True if the backup belongs to the lineage, and the repository has the WAL that makes it consistent."""
    return backup.is_on(lineage) and all(inventory.trusts(lineage.segment(number)) for number in backup.numbers)


def _goes_on(inventory: Inventory, timeline: int, lineage: Lineage) -> bool:
    """True if the timeline has WAL that is not part of the lineage."""
    return inventory.ends.get(timeline, 0) * SEGMENT_SIZE > lineage.end_of(timeline)


def _in_use(inventory: Inventory, earlier: list[Backup], moment: float) -> list[int]:
    """The timelines that had begun by then; first the cluster's own.

    That is the highest one, unless the cluster has gone on without it: after a promotion that no node followed, or a trial restore.
    """
    lives = {timeline: life for timeline in inventory.lineages if (life := inventory.life(timeline)) and life.first < moment}

    def abandoned(timeline: int) -> bool:
        lineage, life = inventory.lineages[timeline], lives[timeline]
        if earlier[-1].started > life.first and not earlier[-1].is_on(lineage):
            return True
        return any(other < timeline and _goes_on(inventory, other, lineage) and lives[other].last > life.last + OVERLAP for other in lives)

    return sorted(lives, key=lambda timeline: (not abandoned(timeline), timeline), reverse=True)


def _with_successor(inventory: Inventory, timeline: int, highest: int) -> Lineage:
    """A primary that dies leaves its last segment unfinished. Only the first segment of the next timeline has those writes."""
    successors = [lineage for other, lineage in inventory.lineages.items()
                  if timeline < other <= highest and lineage.end_of(timeline) and not _goes_on(inventory, timeline, lineage)]

    def reach(lineage: Lineage) -> tuple[int, bool, int]:
        end = lineage.end_of(timeline)
        return end, lineage.segment(end // SEGMENT_SIZE) in inventory.segments, lineage.timeline

    return max(successors, key=reach, default=inventory.lineages[timeline])


def _replay(inventory: Inventory, backup: Backup, lineage: Lineage, moment: float) -> tuple[tuple[Segment, ...], str]:
    """The segments from the backup to the first gap, and what is missing."""
    end = max(inventory.ends.get(lineage.timeline, 0), lineage.parts[lineage.timeline].start // SEGMENT_SIZE)
    # What was committed before the moment lies before the end of each later backup, so gaps after that do no harm.
    end = min([end, *(later.numbers.stop for later in inventory.backups if later.stopped > moment and later.is_on(lineage))])
    wanted = [lineage.segment(number) for number in range(backup.numbers.start, max(end, backup.numbers.stop))]
    spare = lineage.segment(wanted[-1].number + 1)  # a backup reads the clock a moment after its last record
    segments = tuple(itertools.takewhile(inventory.segments.__contains__, [*wanted, spare]))
    bad = [segment for segment in wanted if not inventory.trusts(segment)]
    if not bad:
        return segments, ""
    if bad[0] in inventory.refused:
        return segments, f"the repository has another database's version of WAL file {bad[0]}"
    return segments, f"the repository lacks WAL file {bad[0]}" + (f" and {len(bad) - 1} more" if bad[1:] else "")


def _unreachable(inventory: Inventory, timeline: int) -> str:
    root = min(inventory.lineages[timeline].parts)
    return f"no backup leads to the writes of timeline {timeline}" + (f": the repository lacks {history_name(root)}" if root > 1 else "")


def _undated(inventory: Inventory, timeline: int, moment: float) -> int | None:
    """The next timeline, if its first segment is lost, so that it may have begun before the moment."""
    own = inventory.life(timeline)
    if own and own.last >= moment:
        return None
    for other in sorted({other for written in inventory.ends for other in inventory.lineages[written].parts if other > timeline}):
        life = inventory.life(other)
        passed = not life and 0 < inventory.ends.get(other, 0) <= inventory.ends.get(timeline, 0)  # and no transaction is known on it
        if passed or (life and life.first < moment):
            continue
        begins = any(lineage.end_of(other) and lineage.segment(lineage.parts[other].start // SEGMENT_SIZE) in inventory.segments
                     for lineage in inventory.lineages.values())
        return None if begins else other
    return None


def _left_out(inventory: Inventory, lineage: Lineage, newest: Backup, moment: float) -> str:
    if not newest.is_on(lineage):
        return f"the backup of {utc(newest.stopped)} is left out: the cluster has left its timeline, as after a restore to an earlier time"
    for timeline in sorted(inventory.ends, reverse=True):
        life = inventory.life(timeline)
        if life and timeline not in lineage.parts and newest.stopped < life.last and life.first < moment:
            return f"timeline {timeline}, written until {utc(life.last)}, is left out: the cluster has gone on without it"
    return ""
