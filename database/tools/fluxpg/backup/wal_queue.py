"""The WAL that waits for the repository. fluxpgd decides when the disk needs its room.

pgBackRest 2.55 has a limit of its own, which is not used. It drops WAL although the disk has room, drops history files, and tells only
the log.
"""
import contextlib
import os
import re
import subprocess
import sys
from pathlib import Path

from ..common.wal import SEGMENT_NAME
from . import pgbackrest
from .errors import Failed
from .settings import DATA, HOME

SPOOL = Path("/var/spool/pgbackrest/archive")
GIVEN_UP = HOME / "backup-given-up"  # touched when a segment does not reach the repository


def marked(wal: Path, mark: str) -> dict[str, float]:
    """The files that PostgreSQL has marked as `ready` or `done`, and since when each is complete."""
    found = {}
    for file in wal.glob(f"archive_status/*.{mark}"):
        with contextlib.suppress(FileNotFoundError):
            found[file.stem] = file.stat().st_mtime
    return found


def make_room(wal: Path) -> None:
    """Gives up all segments that wait. History files are small, and every later restore needs them."""
    waiting = [name for name in marked(wal, "ready") if re.fullmatch(SEGMENT_NAME + r"(\.partial)?", name)]
    if waiting:
        _note(f"{len(waiting)} WAL files are discarded, because the disk needs the space")
    for name in waiting:
        with contextlib.suppress(FileNotFoundError):
            _mark(wal, name, "ready").rename(_mark(wal, name, "done"))


def push(stanza: pgbackrest.Stanza, file: Path) -> int:
    """Returns 0 if PostgreSQL may delete the file."""
    # Not a pipe, because pgBackRest leaves a process behind that would hold it open. Not on the disk, which may be full.
    with open(os.memfd_create("output"), "w+", errors="replace") as output:
        code = subprocess.run([*stanza.command(), "archive-push", f"--pg1-path={DATA}", str(file)], stdout=output, stderr=output).returncode
        output.seek(0)
        said = output.read()
    sys.stderr.write(said)
    return _give_up_refused(stanza, file.name) if code != 0 and pgbackrest.REFUSAL in said else min(abs(code), 1)


def _give_up_refused(stanza: pgbackrest.Stanza, name: str) -> int:
    """The repository will never take this file. A mark beside the stored one tells each later plan not to rely on it."""
    try:
        pgbackrest.run(stanza, "repo-put", f"{pgbackrest.archive_path(pgbackrest.info(stanza))}/{name[:16]}/{name}.refused")
    except Failed as error:
        print(error, file=sys.stderr)
        return 1
    _note(f"WAL file {name} is discarded, because the repository has another one of this name")
    return 0


def _note(text: str) -> None:
    with contextlib.suppress(OSError):  # a full disk must not keep the queue
        GIVEN_UP.touch()
        print(text, file=sys.stderr)


def _mark(wal: Path, name: str, mark: str) -> Path:
    return wal / "archive_status" / f"{name}.{mark}"


def _spool() -> Path:
    return SPOOL / pgbackrest.own_stanza().name / "out"


def add(wal: Path, name: str) -> None:
    """Makes PostgreSQL archive a file that it takes for archived."""
    (_spool() / f"{name}.ok").unlink(missing_ok=True)
    try:
        _mark(wal, name, "done").rename(_mark(wal, name, "ready"))
    except FileNotFoundError:
        if (wal / name).exists():
            _mark(wal, name, "ready").touch()


def last_error() -> str:
    """Why the oldest file that waits is not in the repository, as pgBackRest has written it down."""
    with contextlib.suppress(Failed):  # a look at the repository tells why the stanza is not known
        for file in sorted(_spool().glob("*.error")):
            with contextlib.suppress(FileNotFoundError):
                return str(pgbackrest.failure(file.read_text(errors="replace").partition("\n")[2]))
    return ""
