"""Finds the timeline numbers that lost nodes may have used, and that etcd no longer knows."""
import subprocess

from . import timelines

LOST_PRIMARY = "lost-primary"  # the leader in /sync after `fluxpgctl recover`
UNSEEN = 10  # so many promotions may have happened without the survivors
ASK_STORE = ["timeout", "8", "/usr/local/bin/backup", "timeline"]  # it must end well before the leader key expires


def highest(wal_dir: str, known: int, sync_leader: str | None, has_history: bool) -> int:
    """Returns 0, unless this may be the first promotion after `recover` or after the loss of all of etcd's data."""
    if sync_leader == LOST_PRIMARY:
        return max(timelines.next_number(wal_dir, known) - 1 + UNSEEN, _in_store())
    return 0 if sync_leader or has_history else _in_store()


def _in_store() -> int:
    """0 without backups, and while the store is away."""
    said = subprocess.run(ASK_STORE, capture_output=True, text=True).stdout.strip()
    return int(said) if said.isdigit() else 0
