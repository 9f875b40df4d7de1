"""Compares the plan for RESTORE=latest with the running primary. No I/O."""
import dataclasses
from collections.abc import Mapping
from typing import NamedTuple

from ..common.wal import Fork, Lineage, Segment, history_name, parse_history
from .errors import OTHER_CHANGES, Failed
from .inventory import Backup, Inventory, Life
from .plan import plan, starts


class Local(NamedTuple):
    """The primary just before the repository was read."""
    now: float
    current: Segment
    forks: Mapping[int, Fork]
    waiting: frozenset[Segment]
    kept: frozenset[Segment]  # still in pg_wal, and marked as archived
    reached: int  # the number of the current segment just after the repository was read


class Coverage(NamedTuple):
    backups: tuple[Backup, ...]  # of this database's past, up to the one that a restore begins with
    missing: str  # why a restore would not reach this database, even after all that waits is archived
    resend: tuple[str, ...]  # files of pg_wal that the repository needs
    collides: bool  # the repository would refuse the WAL of a backup that starts now
    ahead: tuple[Backup, ...] = ()  # dated in the future, and left out of `backups`
    highest_timeline: int = 0  # in the repository


def coverage(inventory: Inventory, local: Local) -> Coverage:
    """A standby marks WAL as archived, although its primary may die before it is. So a new primary can often close a gap."""
    timeline = local.current.timeline
    lineage = Lineage(timeline, local.forks)
    own = [backup for backup in inventory.backups if backup.is_on(lineage)]
    since = own[-1] if own else None
    resend = {segment for segment in local.kept - inventory.segments
              if since and since.numbers.start <= segment.number < local.current.number and lineage.segment(segment.number) == segment}
    names = [history_name(each) for each, fork in local.forks.items()
             if each >= (since or local.current).timeline and parse_history(each, inventory.histories.get(each, "")).get(each) != fork]
    written = {Segment(timeline, number) for number in range(local.current.number, local.reached + 1)}
    life = inventory.life(timeline) or Life(local.now, local.now)
    soon = dataclasses.replace(inventory, segments=inventory.segments | local.waiting | resend | written,
                               forks={**inventory.forks, **local.forks},
                               lives={**inventory.lives, timeline: life})
    try:
        way = plan(soon)
        missing = way.missing
        if local.current not in way.segments or way.timeline != timeline:
            missing = missing or f"a restore would follow timeline {way.timeline}, but this database is on timeline {timeline}"
    except Failed as error:
        missing = str(error)
    ahead = [segment.number for segment in inventory.segments if segment.timeline == timeline and segment.number > local.reached]
    while own and not starts(soon, own[-1], lineage):
        own.pop()
    return Coverage(tuple(backup for backup in own if not backup.is_ahead(local.now)), OTHER_CHANGES if ahead else missing,
                    tuple(sorted([*names, *map(str, resend)])), local.reached + 1 in ahead,
                    tuple(backup for backup in inventory.backups if backup.is_ahead(local.now)),
                    max([0, *inventory.lineages, *inventory.histories]))
