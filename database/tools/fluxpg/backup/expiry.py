"""Decides what may be deleted from a repository. No I/O.

pgBackRest's own expiry is not used. It goes by the names of files, and so takes another timeline's WAL for old.
"""
import dataclasses
from collections.abc import Iterable
from typing import NamedTuple

from ..common.wal import Segment
from .errors import Failed
from .inventory import Backup, Inventory, Life
from .plan import LATEST, Plan, plan, starts
from .settings import Retention

AFTER_RESTORE = 7 * 86400  # seconds in which the moment may still turn out to be the wrong one
KINDS = {"full": {"full"}, "diff": {"full", "diff"}, "incr": {"full", "diff", "incr"}}


class Expiry(NamedTuple):
    backups: tuple[Backup, ...] = ()  # each before those that it is based on
    segments: frozenset[Segment] = frozenset()
    horizon: float = 0  # each later moment stays as restorable as it is
    counted: tuple[Backup, ...] = ()  # those that count for the retention
    oldest: float = 0  # when the oldest full backup that must stay has ended


def expiry(inventory: Inventory, keep: Retention, now: float, restored_at: float, successors: Iterable[Backup] = ()) -> Expiry:
    """`successors` are the good backups since an upgrade of this database. They count like its own."""
    latest = _complete(inventory, LATEST)
    if not latest or now - restored_at < AFTER_RESTORE:
        return Expiry()
    # Only these count: not what a restore has left behind, and not what is damaged.
    good = [backup for backup in inventory.backups
            if starts(inventory, backup, inventory.lineages[latest.timeline]) and not backup.damaged_pages and not backup.is_ahead(now)]
    good += successors
    recent = sum(backup.kind == "full" and now - backup.stopped < keep.days * 86400 for backup in good)
    oldest = _nth(good, "full", max(keep.full, recent + 1))
    horizon = max(oldest, _nth(good, keep.archive_type, keep.archive))
    ahead = {backup.label for backup in inventory.backups if backup.is_ahead(now)}  # pgBackRest makes no backup with an earlier name
    kept = {backup for backup in inventory.backups if backup.stopped >= (oldest if backup.kind == "full" else
                                                                         max(oldest, _nth(good, "diff", keep.diff)))
            and ahead.isdisjoint((backup.label, *backup.needs))}
    promised = {moment: way for moment in _moments(inventory, horizon) if (way := _complete(inventory, moment))}
    for moment, way in promised.items():
        if way.backup not in kept and not _serves(_without(inventory, kept, ()), moment, way):
            kept.add(way.backup)
    kept |= {backup for backup in inventory.backups if any(backup.label in other.needs for other in kept)}
    after = _without(inventory, kept, ())
    roots = {backup for backup in kept if backup.stopped >= horizon}
    roots |= {way.backup for moment in promised if (way := _complete(after, moment))}
    unused = _unused(inventory, kept, roots, horizon)
    after = _without(inventory, kept, unused)
    if not all(_serves(after, moment, way) for moment, way in promised.items()):
        return Expiry()
    return Expiry(tuple(backup for backup in reversed(inventory.backups) if backup not in kept), unused, horizon, tuple(good), oldest)


def _nth(good: list[Backup], kind: str, count: int) -> float:
    """When the oldest of the last `count` backups ended; 0 if there are fewer."""
    ends = [backup.stopped for backup in good if backup.kind in KINDS[kind]]
    return ends[-count] if 0 < count <= len(ends) else 0


def _moments(inventory: Inventory, horizon: float) -> list[float]:
    """A plan changes only where a backup ends, or a timeline begins or ends."""
    changes = {backup.stopped for backup in inventory.backups}
    changes |= {time for timeline in inventory.lineages for time in inventory.life(timeline) or ()}
    return [*sorted(moment for time in changes for moment in (time - 0.001, time + 0.001) if moment > horizon), LATEST]


def _complete(inventory: Inventory, moment: float) -> Plan | None:
    try:
        way = plan(inventory, moment)
    except Failed:
        return None
    return None if way.missing else way


def _serves(inventory: Inventory, moment: float, before: Plan) -> bool:
    way = _complete(inventory, moment)
    return way is not None and way.timeline == before.timeline and way.backup.damaged_pages <= before.backup.damaged_pages


def _unused(inventory: Inventory, kept: set[Backup], roots: set[Backup], horizon: float) -> frozenset[Segment]:
    """All that follows a root stays, on each timeline. So does a timeline that may have been written since the horizon."""
    first: dict[int, float] = {}
    for timeline, lineage in inventory.lineages.items():
        life = inventory.life(timeline)
        is_over = life.last < horizon if life else all(timeline < root.timeline for root in roots)
        first[timeline] = min((root.numbers.start for root in roots if root.is_on(lineage)), default=LATEST if is_over else 0)
    own = {inventory.lineages[backup.timeline].segment(number) for backup in kept for number in backup.numbers}
    return frozenset(segment for segment in inventory.segments - own if segment.number < first[segment.timeline] and horizon)


def _without(inventory: Inventory, kept: set[Backup], segments: Iterable[Segment]) -> Inventory:
    """With its WAL goes what is known of a timeline's life."""
    left = inventory.segments.difference(segments)
    lives = {timeline: life for timeline, life in inventory.lives.items() if timeline in {segment.timeline for segment in left}
             or timeline not in inventory.ends}
    for timeline in lives.keys() & {segment.timeline for segment in segments}:
        lives[timeline] = Life.of(lives[timeline].last)
    backups = tuple(backup for backup in inventory.backups if backup in kept)
    return dataclasses.replace(inventory, backups=backups, segments=left, lives=lives)
