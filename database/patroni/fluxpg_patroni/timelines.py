"""Reads the history files in pg_wal, and makes PostgreSQL skip timeline numbers.

A promotion takes the first number above its own that has no history file. A history without entries therefore marks a number as
taken. It must stay after the promotion, because standbys fetch the history of every number up to the primary's.
"""
import os
from pathlib import Path
from typing import Any

from fluxpg.common.wal import forks_in, history_name


def histories(wal_dir: str) -> dict[int, Path]:
    return {int(file.stem, 16): file for file in Path(wal_dir).glob("[0-9A-F]" * 8 + ".history")}


def ancestors(history: Path) -> dict[int, int]:
    """Returns each earlier timeline with the position where it ended."""
    return {fork.parent: fork.lsn for fork in forks_in(history.read_text(errors="replace"), strict=True)}


def of_checkpoint(postgresql: Any) -> int:
    (timeline,), = postgresql.query("SELECT timeline_id FROM pg_catalog.pg_control_checkpoint()")
    return int(timeline)


def next_number(wal_dir: str, taken: int) -> int:
    return max(taken, 1, *histories(wal_dir)) + 1


def skip_to(wal_dir: str, own: int, wanted: int) -> None:
    """The next promotion of a standby on the timeline `own` begins the timeline `wanted`."""
    for number in sorted(set(range(own + 1, wanted)) - set(histories(wal_dir))):
        with open(Path(wal_dir, history_name(number)), "x") as file:
            print("# Another node may have used this number.", file=file, flush=True)
            os.fsync(file.fileno())


def forget_unfinished_skip(wal_dir: str) -> None:
    """A standby does not start if its newest history is one without entries."""
    for _, history in sorted(histories(wal_dir).items(), reverse=True):
        if ancestors(history):
            return
        history.unlink()


class Replayed:
    """The timeline that a standby replays. Asking costs a login, but one startup process never leaves the newest timeline."""

    def __init__(self, postgresql: Any) -> None:
        self._postgresql = postgresql
        self._known: tuple[object, int | None] = (None, None)

    def get(self) -> int | None:
        try:
            process = self._postgresql.query("SELECT pid, backend_start FROM pg_catalog.pg_stat_activity WHERE backend_type = 'startup'",
                                             retry=False)
            newest = max(histories(self._postgresql.wal_dir), default=1)
        except Exception:  # the login below reports it
            process, newest = None, 0
        if process and self._known == (process, newest):
            return newest
        timeline: int | None = self._postgresql.get_replica_timeline()
        self._known = (process, timeline)
        return timeline
