"""Decides which cluster writes to a store. No I/O.

The writer renews a claim in the store. Another cluster watches for changes, by its own clock alone.
"""
import enum
from collections.abc import Iterable, Mapping
from typing import NamedTuple

from .eras import Era

RENEW = 20  # seconds, as all that follow
TRUSTED = 40  # a writer that has not read its claim for so long reads it before it writes
GONE = 75
GONE_AFTER_LIFE = 600  # for a writer that this cluster has seen at work
BLIND = 45  # between two looks. After a longer time the store may have been away for the writer, too


class Claim(NamedTuple):
    cluster: str  # the system identifier, and for a restored database what its restore has added
    at: float = 0
    stuck_since: float = 0  # since when WAL waits for the store
    taken_at: float = 0  # from another cluster
    lent_by: str = ""  # gets the store back if it returns
    used: tuple[str, ...] = ()  # the times of RESTORE from which a cluster has gone on
    tips: Mapping[str, str] = {}  # the last WAL of a writer of 0.2.0, which has no claim
    began: Mapping[str, int] = {}  # for each of `used`: the first timeline of the last cluster that was restored to that time
    eras: tuple[Era, ...] = ()  # see eras.py. Release 0.4.0 drops them


class Watch(NamedTuple):
    sign: str = ""  # changes with all that the writer does
    since: float = 0
    looked: float = 0
    seen: bool = False  # it has changed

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


def owns(cluster: str, restored: bool, claim: Claim | None, store_is_empty: bool) -> bool:
    """True if no other cluster has to be waited for. A store without a claim belongs to the cluster that has made its database."""
    if store_is_empty:
        return True
    return cluster in (claim.cluster, claim.lent_by) if claim else not restored


def inherited(claim: Claim, former: str, cluster: str, stanza: str) -> Claim:
    """The claim with this cluster's new name in place of the one that it had before its upgrade.

    That works only once. If the former database has taken the store back since, they are two clusters.
    """
    if not former or any(era.stanza == stanza for era in claim.eras):
        return claim
    if claim.cluster == former:
        return claim._replace(cluster=cluster, tips={})
    return claim._replace(lent_by=cluster) if claim.lent_by == former else claim


def may_take(watch: Watch, lacks_commits: bool) -> bool:
    """A forgotten drill must not become what RESTORE=latest means when the real cluster is lost."""
    if not watch.seen:
        return watch.silence >= GONE
    return watch.silence >= GONE_AFTER_LIFE and not lacks_commits


def taken(claim: Claim | None, cluster: str, now: float, lent: bool, tips: Mapping[str, str]) -> Claim:
    if not claim:
        return Claim(cluster, now, taken_at=now, tips=tips)
    return Claim(cluster, now, taken_at=now, lent_by=claim.cluster if lent else "", used=claim.used, began=claim.began)


def older_writer_lives(claim: Claim, tips: Mapping[str, str]) -> bool:
    """An idle cluster of 0.2.0 looks gone, until it writes again."""
    return any(tips.get(timeline, last) > last for timeline, last in claim.tips.items())


def noted_as(claim: Claim, restore_point: str) -> str:
    """The last entry of `used` that means `restore_point`, or an empty text. Release 0.4.0 has kept a slash at the end of RESTORE_FROM."""
    return next((each for each in reversed(claim.used) if restore_point in (each, each.rstrip("/"))), "")


def has_backup_since(claim: Claim, restore_point: str, timelines: Iterable[int]) -> bool:
    """True if one of the backups with these timelines was made after the restore to `restore_point`. Release 0.4.0 has not noted `began`."""
    if claim.began.get(restore_point) == 0:  # that cluster was upgraded since, so the timelines say nothing
        return True
    return any(timeline >= claim.began.get(restore_point, 0) for timeline in timelines)
