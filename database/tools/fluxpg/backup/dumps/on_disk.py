"""This node's folder of dumps, which never holds more than fluxpgd permits."""
import contextlib
import fcntl
import json
import math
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
from . import verifying
from .verifying import Note

FOLDER = DATA / contract.DUMPS
POLICY = Path(contract.DUMPS_PERMIT)
LOCK = Path(contract.POSTGRES_RUN, "dumps.lock")
NAME = r"^[1-9][0-9]{0,10}\.zip$"
SYNC_EVERY = 16 << 20  # bytes. A commit may have to wait for all that is not on disk yet


class OutOfRoom(Failed):
    """Another attempt would end in the same way."""


class Policy(NamedTuple):
    is_on: bool = False
    room: int = 0  # beyond this, the expendable dumps make way for a new one
    expendable: list[int] = []  # in the order in which they may be deleted
    settings: dict[str, Any] = {}  # for a node without a repository
    spare: int = 0  # for all dumps together
    replaceable: list[int] = []  # the last good ones, if another node has one. They make way only beyond `spare`


def policy() -> Policy:
    return Policy(**json.loads(POLICY.read_text())) if POLICY.exists() else Policy()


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


def verify(time: int) -> Note:
    """The caller holds the lock. What a restore test has found stays."""
    path = file_of(time)
    with open(path, "rb") as file:
        os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)  # or it would only read the kernel's cache
        found = verifying.examine(file)
    before = verifying.read(path)
    found = found._replace(flaw=found.flaw or before.flaw, loaded_at=before.loaded_at)
    verifying.write(path, found)
    return found


def _making_way(size: int, time: float, is_bad: bool) -> list[int]:
    """The dumps that must go for such a one. It displaces neither a better nor a newer one."""
    allowed = policy()
    others = {other: its for other, its in sizes().items() if other != time}
    damaged = [other for other in others if verifying.read(file_of(other)).is_damaged]
    going = []
    for candidates, limit in ((damaged + allowed.expendable, allowed.room), (allowed.replaceable, allowed.spare)):
        for other in candidates:
            may_go = other in others and other < time and (not is_bad or verifying.read(file_of(other)).is_bad())
            if may_go and sum(others.values()) + size > limit:
                going.append(other)
                del others[other]
    if sum(others.values()) + size > allowed.spare:
        older = f", of which earlier ones take {amount(sum(others.values()))}" if others else ""
        raise OutOfRoom(f"the dump does not fit: this disk can spare {amount(allowed.spare)} for dumps{older}. Free some space, "
                        "enlarge the disks, or name a bucket in BACKUP_URL")
    return going


def make_way(size: int, time: float, is_bad: bool) -> None:
    """Only for a dump that has been seen whole. It deletes nothing unless that one then fits."""
    for other in _making_way(size, time, is_bad):
        remove(other)


def remove(time: int) -> None:
    file_of(time).unlink(missing_ok=True)
    verifying.file_of_note(file_of(time)).unlink(missing_ok=True)


def free_room() -> int:
    return policy().spare - sum(sizes().values())


class Unfinished:
    """The file of a new dump. If it outgrows the free room, it is only measured from then on, because it may not displace others yet."""

    def __init__(self, file: BinaryIO, time: float) -> None:
        self.file = file
        self.time = time
        self.room = free_room()
        self.is_stored = True
        self.unsynced = 0
        self.look_at = 0  # a size

    def write(self, data: bytes) -> int:
        require_present(self.file)
        end = self.tell() + len(data)
        if end >= self.look_at:
            _making_way(end, self.time, is_bad=False)  # ends one that can never fit
            self.look_at = end + (1 << 20)
        self.is_stored = self.is_stored and end <= self.room
        if not self.is_stored:
            self.seek(end)
            return len(data)
        self.unsynced += len(data)
        if self.unsynced >= SYNC_EVERY:
            self.flush()
        return self.file.write(data)

    def tell(self) -> int:
        return self.file.tell()

    def seek(self, offset: int) -> int:
        return self.file.seek(offset)

    def truncate(self) -> None:
        if self.is_stored:
            self.file.truncate()

    def flush(self) -> None:
        self.file.flush()
        os.fsync(self.file.fileno())
        self.unsynced = 0

    def keep_as(self, time: int, note: Note) -> None:
        """The note comes first, so that fluxpgd never sees the dump without it."""
        assert self.is_stored and not note.is_damaged
        self.flush()
        require_present(self.file)
        remove(time)
        verifying.write(file_of(time), note)
        os.rename(self.file.name, file_of(time))
        files.sync(FOLDER)


@contextlib.contextmanager
def lock() -> Iterator[None]:
    with open(LOCK, "a") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            print("Another dump is being written here. This one starts when it is complete.", file=sys.stderr, flush=True)
            fcntl.flock(file, fcntl.LOCK_EX)
        yield


@contextlib.contextmanager
def unfinished(time: float = math.inf) -> Iterator[Unfinished]:
    """The caller holds the lock. The file replaces what a killed run has left."""
    os.umask(0o077)
    FOLDER.mkdir(parents=True, exist_ok=True)
    path = FOLDER / contract.UNFINISHED_DUMP
    try:
        with open(path, "w+b") as file:
            yield Unfinished(file, time)
    finally:
        path.unlink(missing_ok=True)
