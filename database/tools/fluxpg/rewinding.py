"""Marks a database while pg_rewind changes it. Half of a rewind mixes two histories, and PostgreSQL would not notice."""
import os
from pathlib import Path

from .contract import REWIND_MARK

# With this option, pg_rewind prints these words just before it changes the first file.
OPTION = "--progress"
BEGINNING = "need to copy"


def is_half_done(data: str | Path) -> bool:
    try:
        return os.path.getsize(Path(data, REWIND_MARK)) == 0
    except OSError:
        return False


def _flush(folder: str | Path) -> None:
    descriptor = os.open(folder, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


def begin(data: str | Path) -> None:
    Path(data, REWIND_MARK).write_bytes(b"")
    _flush(data)


def end(data: str | Path, exit_code: int, errors: str) -> None:
    """`errors` is what pg_rewind has written to stderr, in the locale C."""
    if exit_code == 0 or BEGINNING not in errors:
        Path(data, REWIND_MARK).unlink(missing_ok=True)
        _flush(data)
