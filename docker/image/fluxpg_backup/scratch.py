"""A restore that is thrown away. It runs beside a live database without harming it."""
import contextlib
import fcntl
import os
import shutil
import signal
import tempfile
from collections.abc import Callable, Iterator
from pathlib import Path

from .errors import Cancelled, Failed, NoRoom
from .plan import Plan
from .recovery import Recovery
from .settings import DATA, HOME, Settings
from .text import gigabytes

PREFIX = "restore-"  # set-up-backups removes these when the container starts
FOR_WAL = 400 << 20
ON_FLUX = 5_000_000_000  # outside the volumes. Flux removes an app whose containers grow


def spare(folder: Path) -> int:
    """Twice the room below which fluxpgd refuses writes stays free, because the volumes may be on the same disk."""
    disk = shutil.disk_usage(folder)
    return disk.free - 2 * min(disk.total // 6, max(disk.total // 20, 96 << 20), 1 << 30)


def require_room(own: Settings, parent: Path, way: Plan) -> None:
    _remove_abandoned(parent)
    room = max(spare(parent), 0)
    if own.on_flux and parent.stat().st_dev == HOME.stat().st_dev:
        room = min(room, ON_FLUX)
    if way.backup.size + FOR_WAL > room:
        raise NoRoom(f"the restore needs {gigabytes(way.backup.size + FOR_WAL)}, and {parent} can spare {gigabytes(room)}")


def _remove_abandoned(parent: Path) -> None:
    for folder in parent.glob(PREFIX + "*"):
        with contextlib.suppress(OSError), open(folder / "in-use") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            shutil.rmtree(folder)


def _require_own_tablespaces(data: Path) -> None:
    """Replaying CREATE TABLESPACE would write into the folder that the live database uses."""
    for link in DATA.glob("pg_tblspc/*"):
        if link.is_symlink() and not (data / "pg_tblspc" / link.name).exists():
            raise NoRoom(f"the tablespace in {link.readlink()} is newer than the backup, so this restore needs a container of its own")


@contextlib.contextmanager
def recovery(own: Settings, conf: str, parent: Path, beat: Callable[[], None]) -> Iterator[Recovery]:
    def watch_room() -> None:
        if spare(parent) < 0:
            raise Cancelled(f"the restore was ended, because {parent} has too little room left")
        beat()

    if not os.access(parent, os.W_OK | os.X_OK):
        raise Failed(f"{parent} is no folder that the user postgres may write to")
    folder = Path(tempfile.mkdtemp(prefix=PREFIX, dir=parent))
    try:
        with open(folder / "in-use", "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            for name in ("data", "tablespaces"):
                (folder / name).mkdir(0o700)
            data = folder / "data"
            yield Recovery(own, conf, data, watch_room, folder / "tablespaces", lambda: _require_own_tablespaces(data))
    finally:
        blocked = signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGINT, signal.SIGTERM, signal.SIGHUP})  # a second Ctrl-C
        shutil.rmtree(folder, ignore_errors=True)
        signal.pthread_sigmask(signal.SIG_SETMASK, blocked)
