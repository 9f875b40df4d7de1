"""Stops Patroni and PostgreSQL, and moves their data into a new folder. fluxpgd decides when that is safe.

  set-database-aside DATA_DIR INTO    INTO is the folder for old copies in DATA_DIR, or the one in it that is kept for good
"""
import errno
import os
import shutil
import subprocess
import sys
import time
from pathlib import Path

from .common import data_lock, files
from .common.data_contents import Contents, contents_of
from .common.errors import Failed
from .common.host import become_postgres, end_postgres
from .contract import SET_ASIDE, SUPERVISOR_CONFIG

KEPT = {SET_ASIDE, "lost+found"}


def database_entries(data: Path | str) -> list[str]:
    return [name for name in os.listdir(data) if name not in KEPT]


def relink_tablespaces(folder: Path) -> None:
    """The links would otherwise lead into the live tablespaces. The new ones are relative, so they also work in a copy."""
    for link in folder.glob("pg_tblspc/*"):
        if not link.is_symlink() or not link.readlink().is_absolute():
            continue
        home = folder / f"tablespace-{link.name}"
        home.mkdir(0o700, exist_ok=True)
        for moved in folder.glob(f"{home.name}-PG_*"):
            moved.rename(home / moved.name.removeprefix(f"{home.name}-"))
        files.sync(home, folder)
        files.relink(link, Path("..", home.name))


def _move_tablespace(tablespace: Path, target: Path, for_good: bool) -> None:
    """A clone needs its folder empty. A database that is kept for good keeps it even if that fills the disk."""
    try:
        tablespace.rename(target)
    except OSError as error:
        if error.errno != errno.EXDEV:
            raise
        if for_good or files.size(tablespace) < shutil.disk_usage(target.parent).free:
            shutil.copytree(tablespace, target, symlinks=True)
        else:
            place = tablespace.parent.readlink()
            print(f"The tablespace in {place} is deleted, because it does not fit on the data volume.", file=sys.stderr)
        shutil.rmtree(tablespace)


def move(data: Path, into: Path) -> None:
    """The caller holds the lock."""
    if contents_of(data) is Contents.SWITCHING:
        raise Failed("an upgrade exchanges the files of the database, so they are not set aside")
    end_postgres(data)  # Patroni stops PostgreSQL only if it finds it, and postmaster.pid may be the damaged file
    folder = into / time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
    folder.mkdir(parents=True, exist_ok=True)
    # PG_VERSION goes first and the control file last, so that an interrupted move leaves a database that counts as damaged.
    if os.path.lexists(data / "PG_VERSION"):
        (data / "PG_VERSION").rename(folder / "PG_VERSION")
    for link in filter(Path.is_symlink, data.glob("pg_tblspc/*")):
        for tablespace in list(link.glob("PG_*")):
            _move_tablespace(tablespace, folder / f"tablespace-{link.name}-{tablespace.name}", for_good=into != data / SET_ASIDE)
    for name in set(database_entries(data)) - {"global"}:
        (data / name).rename(folder / name)
    relink_tablespaces(folder)
    if os.path.lexists(data / "global"):
        (data / "global").rename(folder / "global")
    files.sync(data, folder)


def main(arguments: list[str]) -> None:
    if len(arguments) != 2:
        sys.exit(__doc__)
    data, into = map(Path, arguments)
    if os.geteuid() == 0:
        subprocess.run(["supervisorctl", "-c", SUPERVISOR_CONFIG, "stop", "patroni"], check=True)
    become_postgres()
    try:
        end_postgres(data)  # a crash recovery that has outlived Patroni holds the lock
        with data_lock.held(data):
            move(data, into)
    except (Failed, OSError) as error:
        sys.exit(f"set-database-aside: {error}")
