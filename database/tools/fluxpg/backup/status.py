"""What the primary says about the backups in `fluxpgctl status`. No I/O."""
from typing import NamedTuple

from ..common.report import Report
from ..common.text import span, utc
from .coverage import Coverage
from .errors import OTHER_CHANGES
from .reporting import failure

TOO_LATE = 300  # seconds; WAL that waits for longer is a problem


class Facts(NamedTuple):
    now: float
    found: Coverage | None  # by the last look at the repository that has worked
    archives_every: int
    waits_since: float  # the oldest file in the queue, or now
    archive_error: str = ""
    given_up: bool = False  # since that look began
    unreadable: str = ""  # why the last look failed
    failed: str = ""  # why the last backup did


def report(facts: Facts) -> Report:
    found = facts.found
    missing = (found.missing if found else "") or ("WAL was discarded" if facts.given_up else "")
    said = []
    if facts.unreadable:
        said.append(failure("store", f"backups: {facts.unreadable}"))
    elif facts.failed:
        said.append(failure("backup", f"backups: the last one failed: {facts.failed}"))
    if missing == OTHER_CHANGES:
        said.append(failure("other-changes", f"backups: {missing}"))
    elif missing and found and found.backups:
        said.append(failure("gap", "backups: some writes since the newest backup cannot be restored until the next one is complete. "
                                   f"It starts by itself. The reason: {missing}"))
    if not facts.archives_every:
        said.append(failure("archive-settings", "backups: commits do not reach the repository in time. Undo your change of archive_mode, "
                                                "archive_command or archive_timeout"))
    if found and found.backups and found.backups[-1].damaged_pages:
        said.append(failure("pages", "backups: the newest backup has damaged pages. When the nodes have repaired them, run "
                                     "`fluxpgctl backup now full`. `fluxpgctl backup list` shows which backups are intact"))
    if facts.now - facts.waits_since > TOO_LATE:
        said.append(failure("wal-waits", f"WAL waits for the archive since {utc(facts.waits_since)}{facts.archive_error and ': '}"
                                         f"{facts.archive_error}. Writes go on. If the disk fills, that WAL is discarded, and what was "
                                         "written until the next backup cannot be restored to a moment"))
    figures = _figures(facts)
    if "age" in figures and facts.archives_every and not (facts.unreadable or missing):
        figures["at_risk"] = facts.archives_every + facts.now - facts.waits_since
    return Report(said, _summary(facts, figures.get("at_risk")), figures=figures)


def _figures(facts: Facts) -> dict[str, float]:
    said = {"wal_waiting": max(facts.now - facts.waits_since, 0)}
    if facts.found:
        backups = facts.found.backups
        said |= {"timeline": facts.found.highest_timeline, "newest": 0}
        for newest in backups[-1:]:
            said |= {"newest": newest.stopped, "age": facts.now - newest.stopped, "bytes": newest.size, "oldest": backups[0].stopped}
        said |= {"intact": backup.stopped for backup in backups if not backup.damaged_pages}
    return said


def _summary(facts: Facts, at_risk: float | None) -> str:
    if not facts.found:
        return "no backup of this database is known"
    if not facts.found.backups and facts.found.ahead:
        return "the only backups have dates in the future"
    if not facts.found.backups:
        return "there is no backup yet; losing all nodes now would lose everything"
    age = f"the newest backup is {span(facts.now - facts.found.backups[-1].stopped)} old"
    if facts.unreadable:
        return f"{age}; what the repository can restore now is not known"
    if at_risk is None:
        return f"{age}; losing all nodes now would lose all writes since then"
    return f"{age}; losing all nodes now would lose the last {span(at_risk)} of writes"
