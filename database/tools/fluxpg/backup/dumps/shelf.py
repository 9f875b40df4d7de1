"""This node's folder of dumps, which never holds more than fluxpgd permits."""
import contextlib
import fcntl
import json
import os
import re
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any, BinaryIO, NamedTuple

from ... import contract
from ...common import files
from ...common.text import amount
from ..errors import Failed
from ..settings import DATA

FOLDER = DATA / contract.DUMPS
PERMIT = Path(contract.DUMPS_PERMIT)
LOCK = Path(contract.POSTGRES_RUN, "dumps.lock")
NAME = r"^[1-9][0-9]{0,10}\.zip$"
SYNC_EVERY = 16 << 20  # bytes. A commit may have to wait for all that is not on disk yet


class OutOfRoom(Failed):
    """Another attempt would end in the same way."""


class Permit(NamedTuple):
    is_on: bool = False
    room: int = 0  # for all dumps together
    expendable: list[int] = []  # in the order in which they may be deleted
    settings: dict[str, Any] = {}  # for a node without a repository


def permit() -> Permit:
    return Permit(**json.loads(PERMIT.read_text())) if PERMIT.exists() else Permit()


def file_of(time: int) -> Path:
    return FOLDER / f"{time}.zip"


def sizes() -> dict[int, int]:
    """By the time of each whole dump."""
    found = {}
    for file in FOLDER.glob("*.zip"):
        with contextlib.suppress(FileNotFoundError):
            if re.match(NAME, file.name):
                found[int(file.stem)] = file.stat().st_size
    return found


def require_present(file: BinaryIO) -> None:
    """The space of a deleted file is free only once it is closed."""
    if os.fstat(file.fileno()).st_nlink == 0:
        raise OutOfRoom("the dump was deleted meanwhile, because it has expired or the disk needs its space")


class Unfinished:
    """The file of a new dump. Older dumps make way as it grows."""

    def __init__(self, file: BinaryIO, allowed: Permit) -> None:
        self.file = file
        self.room = allowed.room
        self.others = sizes()
        self.expendable = [time for time in allowed.expendable if time in self.others]
        self.unsynced = 0

    def write(self, data: bytes) -> int:
        require_present(self.file)
        while sum(self.others.values()) + self.tell() + len(data) > self.room:
            if not self.expendable:
                raise OutOfRoom(self._why_too_large())
            oldest = self.expendable.pop(0)
            file_of(oldest).unlink(missing_ok=True)
            del self.others[oldest]
        self.unsynced += len(data)
        if self.unsynced >= SYNC_EVERY:
            self.flush()
        return self.file.write(data)

    def _why_too_large(self) -> str:
        older = f", of which the last dump takes {amount(sum(self.others.values()))}" if self.others else ""
        return (f"the dump does not fit: this disk can spare {amount(self.room)} for dumps{older}. Free some space, enlarge the disks, "
                "or name a bucket in BACKUP_URL")

    def tell(self) -> int:
        return self.file.tell()

    def seek(self, offset: int) -> int:
        return self.file.seek(offset)

    def flush(self) -> None:
        self.file.flush()
        os.fsync(self.file.fileno())
        self.unsynced = 0

    def close(self) -> None:
        self.file.close()

    def keep_as(self, time: int) -> None:
        self.flush()
        require_present(self.file)
        os.rename(self.file.name, file_of(time))
        files.sync(FOLDER)


@contextlib.contextmanager
def turn() -> Iterator[None]:
    with open(LOCK, "a") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            print("Another dump is being written here. This one starts when it is complete.", file=sys.stderr, flush=True)
            fcntl.flock(lock, fcntl.LOCK_EX)
        yield


@contextlib.contextmanager
def unfinished(displaces_before: float = float("inf")) -> Iterator[Unfinished]:
    """The caller has the turn. The file replaces what a killed run has left."""
    allowed = permit()
    os.umask(0o077)
    FOLDER.mkdir(parents=True, exist_ok=True)
    path = FOLDER / contract.UNFINISHED_DUMP
    try:
        with open(path, "w+b") as file:
            yield Unfinished(file, allowed._replace(expendable=[time for time in allowed.expendable if time < displaces_before]))
    finally:
        path.unlink(missing_ok=True)
