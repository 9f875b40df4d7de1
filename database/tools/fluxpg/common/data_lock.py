"""The lock of whatever rewrites the data directory, or starts a server in it: see docs/internals/protocols/repair.md.

It is a flock on the directory itself, so it needs no room on the disk. A program that is given the descriptor holds the lock as well,
also after its parent has ended. A running server never holds it.
"""
import contextlib
import fcntl
import os
import time
from collections.abc import Iterator
from pathlib import Path

import psutil

from ..contract import UNFINISHED
from .errors import Failed
from .host import running

# Two seconds together. That outlasts a loop of Patroni, which holds the lock while it looks at the directory.
PAUSES = [2 ** n / 1000 for n in range(11)]


class InUse(Failed):
    """Another program holds the lock."""


def _end_orphans(data: Path) -> None:
    """Without its parent, a clone or a rewind never counts as finished. The part of a clone that receives WAL would even run for ever."""
    for process in running("pg_basebackup", "pg_rewind"):
        with contextlib.suppress(psutil.Error):
            if process.ppid() == 1 and {str(data), f"--pgdata={data / UNFINISHED}"} & set(process.cmdline()):
                process.kill()


def _take(descriptor: int, data: Path) -> None:
    for pause in (0, *PAUSES):
        time.sleep(pause)
        with contextlib.suppress(BlockingIOError):
            return fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
        _end_orphans(data)
    raise InUse(f"another program works in {data}, so nothing is done there now")


@contextlib.contextmanager
def held(data: Path) -> Iterator[int]:
    """Gives the descriptor, for `pass_fds`."""
    descriptor = os.open(data, os.O_RDONLY | os.O_DIRECTORY)
    try:
        _take(descriptor, data)
        yield descriptor
    finally:
        os.close(descriptor)
