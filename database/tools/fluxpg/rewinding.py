"""Marks a database while pg_rewind changes it. Half of a rewind mixes two histories, and PostgreSQL would not notice."""
import os
from pathlib import Path

from .common import files
from .contract import REWIND_MARK

# With this option, pg_rewind prints these words just before it changes the first file.
OPTION = "--progress"
BEGINNING = "need to copy"


def is_half_done(data: str | Path) -> bool:
    try:
        return os.path.getsize(Path(data, REWIND_MARK)) == 0
    except OSError:
        return False


def begin(data: str | Path) -> None:
    Path(data, REWIND_MARK).write_bytes(b"")
    files.sync(Path(data))


def end(data: str | Path, exit_code: int, errors: str) -> None:
    """`errors` is what pg_rewind has written to stderr, in the locale C."""
    if exit_code == 0 or BEGINNING not in errors:
        Path(data, REWIND_MARK).unlink(missing_ok=True)
        files.sync(Path(data))
