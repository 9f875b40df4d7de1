"""Temporary folders that the next run removes if this one is killed."""
import contextlib
import fcntl
import shutil
import signal
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import TextIO

from .host import end_restore_workers

# The name is the only record that a folder is ours, because it exists from the first moment to the last.
PREFIX = "restore-fluxpg-"


def remove_abandoned(parent: Path, prefix: str = PREFIX) -> None:
    """A run that lives holds a lock in its folder."""
    for found in parent.glob(prefix + "*"):
        with contextlib.suppress(OSError), open(found / "in-use", "a") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            end_restore_workers(found)
            shutil.rmtree(found)


def _make(parent: Path, prefix: str) -> tuple[Path, TextIO]:
    """Another run may take the folder for abandoned before it is locked."""
    while True:
        made = Path(tempfile.mkdtemp(prefix=prefix, dir=parent))
        with contextlib.suppress(FileNotFoundError):
            lock = open(made / "in-use", "a")
            fcntl.flock(lock, fcntl.LOCK_EX)
            if (made / "in-use").exists():
                return made, lock
            lock.close()


@contextlib.contextmanager
def folder(parent: Path | None = None, prefix: str = PREFIX) -> Iterator[Path]:
    """By default it is in /tmp."""
    parent = parent or Path(tempfile.gettempdir())
    remove_abandoned(parent, prefix)
    made, lock = _make(parent, prefix)
    try:
        with lock:
            yield made
    finally:
        blocked = signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGINT, signal.SIGTERM, signal.SIGHUP})  # a second Ctrl-C
        shutil.rmtree(made, ignore_errors=True)
        signal.pthread_sigmask(signal.SIG_SETMASK, blocked)
