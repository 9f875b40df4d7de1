"""Finds the timeline numbers that lost nodes or another cluster may have used, and that etcd does not know."""
import itertools
import subprocess

from fluxpg.common import report
from fluxpg.contract import BACKUP_REPORT

from . import timelines

LOST_PRIMARY = "lost-primary"  # the leader in /sync before a promotion that may lose commits
UNSEEN = 10  # so many promotions may have happened without the survivors
ASK_STORE = ["timeout", "8", "/usr/local/bin/backup", "timeline"]  # it must end well before the leader key expires


def highest(wal_dir: str, known: int, sync_leader: str | None, has_history: bool) -> int:
    """Asks the store only for the first promotion after `recover`, or after the loss of all of etcd's data."""
    if sync_leader == LOST_PRIMARY:
        return max(timelines.next_number(wal_dir, known) - 1 + UNSEEN, _in_store())
    found = int(report.read(BACKUP_REPORT).figures.get("timeline", 0)) if sync_leader or has_history else _in_store()
    return found if found > known else 0


def may_have_lost_commits(own: int, lineage: list[int]) -> bool:
    """True if there was such a promotion after the timeline `own`. `lineage` has the primary's timelines, the oldest first."""
    return any(later > own and later > earlier + UNSEEN for earlier, later in itertools.pairwise(lineage))


def _in_store() -> int:
    """0 without backups, and while the store is away."""
    said = subprocess.run(ASK_STORE, capture_output=True, text=True).stdout.strip()
    return int(said) if said.isdigit() else 0
