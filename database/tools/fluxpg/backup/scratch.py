"""A restore that is thrown away. It runs beside a live database without harming it."""
import contextlib
import os
import re
import shutil
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path

from ..common import temporary
from ..common.host import spare_room
from ..common.text import amount
from .errors import Cancelled, Failed, NoRoom
from .pgbackrest import Stanza
from .plan import Plan
from .recovery import Recovery
from .settings import DATA, HOME, Settings

PREFIX = "restore-"  # of the folders of all releases. set_up.py removes these when the container starts
FOR_WAL = 400 << 20
ON_FLUX = 5_000_000_000  # outside the volumes. Flux removes an app whose containers grow
MARGIN = 500_000_000  # of ON_FLUX, for what is written while the files are counted, and until the restore has ended
ALSO_GROW = (Path("/var/log"), Path("/var/spool"))
COUNT_EVERY = 1  # seconds, or longer if there are many files


class OutOfRoom(NoRoom, Cancelled):
    """The restore has outgrown its room, so another attempt would end in the same way."""


def _is_limited(own: Settings, parent: Path) -> bool:
    return own.on_flux and parent.stat().st_dev == HOME.stat().st_dev


def _allowance() -> int:
    return ON_FLUX - MARGIN


def own_disk_use(parent: Path) -> int:
    """The bytes of all restores, spools and logs outside the volumes. Replayed WAL can put a tablespace into any folder."""
    restores = list(parent.glob(PREFIX + "*"))
    folders = [HOME, Path(tempfile.gettempdir()), *ALSO_GROW, *restores]
    for restore in restores:
        with contextlib.suppress(OSError):
            folders += restore.glob("data/pg_tblspc/*")
    device, seen, size = HOME.stat().st_dev, set(), 0
    while folders:
        with contextlib.suppress(OSError):
            folder = folders.pop()
            if (status := folder.stat()).st_dev != device or status.st_ino in seen:
                continue
            seen.add(status.st_ino)
            for entry in list(os.scandir(folder)):
                with contextlib.suppress(OSError):
                    if entry.is_dir(follow_symlinks=False):
                        folders.append(Path(entry))
                    status = entry.stat(follow_symlinks=False)
                    size += max(status.st_size, status.st_blocks * 512)
    return size


class _Limit:
    """Counting the files is slow, so it gets a twentieth of the time. It also happens as soon as the disk has lost enough free space.

    The free space alone would not do, because the host's other containers share the disk.
    """

    def __init__(self, parent: Path) -> None:
        self.parent, self.free = parent, shutil.disk_usage(parent).free
        self.count_at, self.may_grow = 0.0, 0

    def watch(self) -> None:
        before, self.free, now = self.free, shutil.disk_usage(self.parent).free, time.monotonic()
        self.may_grow -= max(before - self.free, 0)
        if self.may_grow > 0 and now < self.count_at:
            return
        left = _allowance() - own_disk_use(self.parent)
        if left < 0:
            raise OutOfRoom(f"the restore was ended, because on Flux a container must stay below {amount(ON_FLUX)} outside its volumes")
        self.may_grow = max(left, ON_FLUX // 50)
        self.count_at = now + max(COUNT_EVERY, 20 * (time.monotonic() - now))


def require_room(own: Settings, parent: Path, way: Plan) -> None:
    require_room_for(own, parent, way.backup.size + FOR_WAL)


def require_room_for(own: Settings, parent: Path, size: int) -> None:
    temporary.remove_abandoned(parent)
    room = max(spare_room(parent), 0)
    if _is_limited(own, parent):
        room = min(room, max(_allowance() - own_disk_use(parent), 0))
    if size > room:
        raise NoRoom(f"the restore needs {amount(size)}, and {parent} can spare {amount(room)}")


def _require_own_tablespaces(data: Path) -> None:
    """Replaying CREATE TABLESPACE would write into the folder that the live database uses."""
    for link in DATA.glob("pg_tblspc/*"):
        if link.is_symlink() and not (data / "pg_tblspc" / link.name).exists():
            raise NoRoom(f"the tablespace in {link.readlink()} is newer than the backup, so this restore needs a container of its own")


@contextlib.contextmanager
def watched_folder(own: Settings, parent: Path, beat: Callable[[], None]) -> Iterator[tuple[Path, Callable[[], None]]]:
    """Call the function often. The room is not watched while `beat` runs, so it must not wait for anything."""
    limit = _Limit(parent) if _is_limited(own, parent) else None

    def watch_room() -> None:
        if spare_room(parent) < 0:
            raise OutOfRoom(f"the restore was ended, because {parent} has too little space left")
        if limit:
            limit.watch()
        beat()

    if not os.access(parent, os.W_OK | os.X_OK):
        raise Failed(f"{parent} is no folder that the user postgres may write to")
    try:
        with temporary.folder(parent) as folder:
            yield folder, watch_room
    except (Failed, OSError) as error:
        if re.search("No space left|quota exceeded", str(error)):
            raise OutOfRoom(f"the restore was ended, because the disk is full: {error}") from None
        raise


@contextlib.contextmanager
def recovery(own: Settings, stanza: Stanza, parent: Path, beat: Callable[[], None]) -> Iterator[Recovery]:
    with watched_folder(own, parent, beat) as (folder, watch_room):
        for name in ("data", "tablespaces"):
            (folder / name).mkdir(0o700)
        data = folder / "data"
        yield Recovery(own, stanza, data, watch_room, folder / "tablespaces", lambda: _require_own_tablespaces(data))
