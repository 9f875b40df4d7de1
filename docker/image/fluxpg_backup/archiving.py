"""PostgreSQL's archive_command: only the store's writer sends its WAL."""
import contextlib
import sys
from pathlib import Path

from . import drops, wal_queue, writer
from .claim import Role
from .errors import Failed
from .settings import Settings


def push(file: Path, own: Settings) -> int:
    """Returns 0 if PostgreSQL may delete the file."""
    try:
        role = writer.role()
    except Failed as error:
        print(error, file=sys.stderr)
        role = Role.WAITS
    if role == Role.COPY:
        return 0
    code = wal_queue.push(file, own.queue_max, holds=role != Role.WRITES)
    if code == 0 and role == Role.WRITES and drops.wait_to_be_sent():
        with contextlib.suppress(Failed, OSError):
            drops.send()
    return code
