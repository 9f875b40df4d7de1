"""The WAL that waits for the store, and its limit.

pgBackRest 2.55 has a limit of its own, which is not used. It drops history files, and tells only the log. It also does not hold behind a
refused segment, or while the first file that waits is a small one.
"""
import contextlib
import os
import re
import subprocess
import sys
import time
from pathlib import Path

from . import pgbackrest
from .errors import Failed
from .settings import HOME
from .wal import SEGMENT_NAME, SEGMENT_SIZE

SPOOL = Path("/var/spool/pgbackrest/archive/main/out")
GIVEN_UP = HOME / "backup-given-up"  # touched when a segment does not reach the store
STANDS_STILL = 20  # seconds for which the oldest file has waited


def marked(wal: Path, mark: str) -> dict[str, float]:
    """The files that PostgreSQL has marked as `ready` or `done`, and since when each is complete."""
    found = {}
    for file in wal.glob(f"archive_status/*.{mark}"):
        with contextlib.suppress(FileNotFoundError):
            found[file.stem] = file.stat().st_mtime
    return found


def _waiting(wal: Path) -> dict[str, float]:
    return {name: since for name, since in marked(wal, "ready").items() if re.fullmatch(SEGMENT_NAME + r"(\.partial)?", name)}


def _give_up(wal: Path, names: set[str]) -> None:
    for name in names:
        with contextlib.suppress(FileNotFoundError):
            _mark(wal, name, "ready").rename(_mark(wal, name, "done"))


def make_room(wal: Path) -> None:
    """For a disk that is almost full. A queue that moves on frees its room by itself."""
    waiting = _waiting(wal)
    if waiting and (last_error() or time.time() - min(waiting.values()) > STANDS_STILL):
        _note(f"{len(waiting)} WAL files are given up, because the disk needs the room")
        _give_up(wal, set(waiting))


def push(file: Path, limit: int, holds: bool = False) -> int:
    """Returns 0 if PostgreSQL may delete the file. With `holds` it waits, as if the store were away."""
    waiting = _waiting(file.parent)
    if len(waiting) * SEGMENT_SIZE > limit:
        _note(f"{len(waiting)} WAL files are given up, because they fill a fifth of the volume")
        _give_up(file.parent, set(waiting) - {file.name})
        if file.name in waiting:
            return 0
    if holds:
        return 1
    # Not a pipe, because pgBackRest leaves a process behind that would hold it open. Not on the disk, which may be full.
    with open(os.memfd_create("output"), "w+", errors="replace") as output:
        code = subprocess.run([*pgbackrest.COMMAND, "archive-push", str(file)], stdout=output, stderr=output).returncode
        output.seek(0)
        said = output.read()
    sys.stderr.write(said)
    return _give_up_refused(file.name) if code != 0 and pgbackrest.REFUSAL in said else min(abs(code), 1)


def _give_up_refused(name: str) -> int:
    """The store will never take this file. A mark beside the stored one tells each later plan not to rely on it."""
    try:
        pgbackrest.run("repo-put", f"{pgbackrest.archive_path(pgbackrest.info())}/{name[:16]}/{name}.refused")
    except Failed as error:
        print(error, file=sys.stderr)
        return 1
    _note(f"WAL file {name} is given up, because the store has another one of this name")
    return 0


def _note(text: str) -> None:
    with contextlib.suppress(OSError):  # a full disk must not keep the queue
        GIVEN_UP.touch()
        print(text, file=sys.stderr)


def _mark(wal: Path, name: str, mark: str) -> Path:
    return wal / "archive_status" / f"{name}.{mark}"


def add(wal: Path, name: str) -> None:
    """Makes PostgreSQL archive a file that it takes for archived."""
    (SPOOL / f"{name}.ok").unlink(missing_ok=True)
    try:
        _mark(wal, name, "done").rename(_mark(wal, name, "ready"))
    except FileNotFoundError:
        if (wal / name).exists():
            _mark(wal, name, "ready").touch()


def last_error() -> str:
    """Why the oldest file that waits is not in the store, as pgBackRest has written it down."""
    for file in sorted(SPOOL.glob("*.error")):
        with contextlib.suppress(FileNotFoundError):
            return str(pgbackrest.failure(file.read_text(errors="replace").partition("\n")[2]))
    return ""
