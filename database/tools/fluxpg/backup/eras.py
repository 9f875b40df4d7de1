"""Decides which stanza of a repository has a moment. No I/O.

A database begins in the stanza `main`, whatever its major. Each upgrade makes another database, which gets a stanza of its own. An era
is a time in which the repository's writer ran one of them. After a restore of a moment before an upgrade, a stanza has a second era.
"""
import calendar
import math
import re
import time
from collections.abc import Iterable, Sequence
from typing import NamedTuple

MAIN = "main"
UPGRADING = ""  # in place of a stanza: the writer has begun an upgrade, and the repository has not learnt the outcome
STAMP = "%Y%m%d-%H%M%S"


class Era(NamedTuple):
    since: int  # this moment itself belongs to the era before
    stanza: str
    timeline: int = 0  # the first one, if the era began with a restored database


def name(major: int, upgraded_at: float) -> str:
    """The major alone would not do, because a cluster can go back and be upgraded again."""
    return f"pg{major}-{time.strftime(STAMP, time.gmtime(upgraded_at))}"


def is_upgraded(stanza: str) -> bool:
    return bool(re.fullmatch(r"pg\d+-\d{8}-\d{6}", stanza))


def made_at(stanza: str) -> int:
    """A time after the predecessor's last commit, which may lie within the second that the name has. 0 for `main`."""
    if not is_upgraded(stanza):
        return 0
    return calendar.timegm(time.strptime(stanza.partition("-")[2], STAMP)) + 1


def complete(noted: Sequence[Era], stanzas: Iterable[str]) -> list[Era]:
    """All eras, the oldest first. The names of the stanzas stand in for those that the claim lacks, for example after damage."""
    unknown = set(stanzas) - {MAIN, *(era.stanza for era in noted)}
    known = [era for era in noted if era.stanza != UPGRADING or not unknown] or [Era(0, MAIN)]
    return sorted([*known, *(Era(made_at(stanza), stanza) for stanza in unknown)], key=lambda era: era.since)


def followed_by(before: Sequence[Era], era: Era) -> tuple[Era, ...]:
    """A writer that goes on in the last stanza begins no era."""
    settled = tuple(each for each in before if each.stanza != UPGRADING)
    if settled[-1].stanza == era.stanza:
        return settled
    return (*settled, era._replace(since=max(era.since, settled[-1].since)))


def at(known: Sequence[Era], moment: float) -> Era:
    return next((era for era in reversed(known) if era.since < moment), known[0])


def periods(known: Sequence[Era]) -> dict[str, list[tuple[float, float]]]:
    """For each stanza, the beginning and the end of its eras. The last era has no end."""
    found: dict[str, list[tuple[float, float]]] = {}
    ends = [*(era.since for era in known[1:]), math.inf]
    for era, end in zip(known, ends):
        if era.stanza != UPGRADING:
            found.setdefault(era.stanza, []).append((era.since, end))
    return found
