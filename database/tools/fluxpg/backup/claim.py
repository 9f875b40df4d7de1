"""Decides which cluster writes to a backup repository. No I/O.

Two clusters with the same database, such as the original and a restored one, would overwrite and expire each other's files. So a
repository has one writer, which renews a claim there. Another cluster watches the claim, and takes it over when it has long stopped
changing. It measures that by its own clock alone, because the clocks of two clusters cannot be compared.
"""
import enum
from collections.abc import Callable, Iterable, Mapping
from typing import NamedTuple

from .eras import Era

RENEW = 20  # seconds, as all that follow
TRUSTED = 40  # a writer that has not read its claim for so long reads it before it writes. So it stops before GONE has passed
GONE = 75  # the silence after which a writer counts as lost
GONE_AFTER_LIFE = 600  # the same for a writer that this cluster has seen at work
BLIND = 45  # between two looks. After a longer time the repository may have been away for the writer, too


class Claim(NamedTuple):
    # The writer: its system identifier, and for a restored database what its restore has added.
    cluster: str
    # When it last renewed the claim, by its own clock. Each renewal changes the claim, which is the writer's sign of life.
    at: float = 0
    # Since when its oldest WAL has waited for the repository; 0: none waits.
    stuck_since: float = 0
    # When it took the repository from another cluster; 0: it has always had it.
    taken_at: float = 0
    # The former writer, if the new one has seen it at work. It gets the repository back if it returns. Empty: nobody does.
    returns_to: str = ""
    # The restore points from which a restored cluster has become the writer. They outlast a change of the writer, so that a RESTORE
    # that was left in the variables does not undo that cluster's commits.
    restore_points: tuple[str, ...] = ()
    # For each restore point: the first timeline of the last cluster that was restored to it; 0: that cluster was upgraded since.
    first_timelines: Mapping[str, int] = {}
    # See eras.py.
    eras: tuple[Era, ...] = ()
    # The name of the node that has renewed it last.
    by: str = ""


# The keys of the fields in the repository, where they differ.
STORED_AS = {"returns_to": "lent_by", "restore_points": "used", "first_timelines": "began"}


class Watch(NamedTuple):
    """What a cluster has seen of the writer. Its times are this machine's, and `since` is never after `looked`."""
    sign: str = ""  # changes with all that the writer does; empty: there has been no look yet
    since: float = 0  # the first of the looks in a row that have found this sign
    looked: float = 0  # the last of them
    seen: bool = False  # the sign has changed at some time, so the writer was alive then

    def after(self, sign: str, now: float) -> "Watch":
        changed = bool(self.sign) and sign != self.sign
        goes_on = sign == self.sign and 0 <= now - self.looked <= BLIND
        return Watch(sign, self.since if goes_on else now, now, self.seen or changed)

    @property
    def silence(self) -> float:
        return self.looked - self.since


class Role(enum.StrEnum):
    WRITES = "writes"
    WAITS = "waits"  # to learn whether the writer lives. Its WAL waits, too
    COPY = "copy"  # restored beside a writer that lives. It keeps no WAL
    DISPLACED = "displaced"  # it was the writer, and another one lives


def owns(cluster: str, restored: bool, claim: Claim | None, is_empty: bool) -> bool:
    """True if no other cluster has to be waited for. A repository without a claim belongs to the cluster that has made its database."""
    if is_empty:
        return True
    if not claim:
        return not restored
    return cluster in (claim.cluster, claim.returns_to)


def inherited(claim: Claim, former: str, cluster: str, stanza: str) -> Claim:
    """The claim with this cluster's new name in place of the one that it had before its upgrade.

    That works only once. If the former database has taken the repository back since, they are two clusters.
    """
    if not former or any(era.stanza == stanza for era in claim.eras):
        return claim
    if claim.cluster == former:
        return claim._replace(cluster=cluster)
    return claim._replace(returns_to=cluster) if claim.returns_to == former else claim


def time_left(watch: Watch) -> float:
    """After a loss, backups should go on soon. But a writer that was seen at work is probably in a failover."""
    return (GONE_AFTER_LIFE if watch.seen else GONE) - watch.silence


def may_take(watch: Watch, lacks_commits: Callable[[], bool]) -> bool:
    """A forgotten drill must not become what RESTORE=latest means when the real cluster is lost.

    So a cluster that has run beside the writer must have all of its commits. Finding that out is costly, and comes last.
    """
    if time_left(watch) > 0:
        return False
    return not watch.seen or not lacks_commits()


def taken(claim: Claim | None, cluster: str, now: float, may_return: bool) -> Claim:
    """The claim of the new writer. `may_return`: the former one."""
    if not claim:
        return Claim(cluster, now, taken_at=now)
    return Claim(cluster, now, taken_at=now, returns_to=claim.cluster if may_return else "", restore_points=claim.restore_points,
                 first_timelines=claim.first_timelines)


def has_backup_since(claim: Claim, restore_point: str, timelines: Iterable[int]) -> bool:
    """True if one of the backups with these timelines was made after the restore to `restore_point`."""
    first = claim.first_timelines[restore_point]
    if first == 0:  # that cluster was upgraded since, so the timelines say nothing
        return True
    return any(timeline >= first for timeline in timelines)
