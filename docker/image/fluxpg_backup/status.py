"""The primary's lines for `fluxpgctl status`: one about the backups, then one for each problem. No I/O."""
from typing import NamedTuple

from .coverage import Coverage
from .errors import OTHER_CHANGES
from .text import span, utc

TOO_LATE = 300  # seconds; WAL that waits for longer is a problem


class Facts(NamedTuple):
    now: float
    found: Coverage | None  # by the last look at the store that has worked
    archives_every: int
    waits_since: float  # the oldest file in the queue, or now
    archive_error: str = ""
    given_up: bool = False  # since that look began
    unreadable: str = ""  # why the last look failed
    failed: str = ""  # why the last backup did


def lines(facts: Facts) -> list[str]:
    found = facts.found
    missing = (found.missing if found else "") or ("WAL was given up" if facts.given_up else "")
    said = [_summary(facts, bool(missing))]
    if facts.unreadable or facts.failed:
        said.append("backups: " + (facts.unreadable or f"the last one failed: {facts.failed}"))
    if missing == OTHER_CHANGES:
        said.append(f"backups: {missing}")
    elif missing and found and found.backups:
        said.append("backups: some writes since the newest backup cannot be restored until the next one is complete. "
                    f"It starts by itself. The reason: {missing}")
    if not facts.archives_every:
        said.append("backups: commits are not sent to the store in time. Undo your change of archive_mode, archive_command or "
                    "archive_timeout")
    if found and found.backups and found.backups[-1].damaged_pages:
        said.append("backups: the newest backup has damaged pages. When the nodes have mended them, run `fluxpgctl backup now full`. "
                    "`fluxpgctl backup list` shows which backups are intact")
    if facts.now - facts.waits_since > TOO_LATE:
        said.append(f"WAL waits for the archive since {utc(facts.waits_since)}{facts.archive_error and ': '}{facts.archive_error}. "
                    "Writes go on. When a write needs its room, it is given up, and what was written "
                    "until the next backup cannot be restored to a moment")
    return said


def _summary(facts: Facts, gap: bool) -> str:
    if not facts.found:
        return "no backup of this database is known"
    if not facts.found.backups and facts.found.ahead:
        return "the only backups have dates in the future"
    if not facts.found.backups:
        return "there is no backup yet; losing all nodes now would lose everything"
    age = f"the newest backup is {span(facts.now - facts.found.backups[-1].stopped)} old"
    if facts.unreadable:
        return f"{age}; what the store can restore now is not known"
    if gap or not facts.archives_every:
        return f"{age}; losing all nodes now would lose all writes since then"
    return f"{age}; losing all nodes now would lose the last {span(facts.archives_every + facts.now - facts.waits_since)} of writes"
