"""The data from before the upgrade: how it is put aside, and how it is deleted."""
import os
import shutil
import sys
from pathlib import Path

from .. import contract
from ..common import data_lock, files, host, majors
from . import obstacles, processes, supervised, work
from .layout import NOT_OF_DATABASE, Layout, system_id, tablespace_links, version_folders


def delete(layout: Layout) -> None:
    if not layout.before.exists():
        return
    processes.end_server(layout.before)
    files.remove(layout.before / "global/pg_control")  # so that `extract` refuses the rest
    # The folder of the node's own major is in use, also if a restore has brought the old major back.
    own = majors.of_data(layout.data) or 0
    for link in tablespace_links(layout.before):
        for folder, major in version_folders(link).items():
            if major < own:
                files.remove(folder)
    files.remove(layout.before)
    files.sync(layout.before.parent)


def move_all_but_global(data: Path, target: Path) -> None:
    """PG_VERSION goes first, so that nothing starts on the rest."""
    names = set(os.listdir(data)) - {"global", *NOT_OF_DATABASE}
    for name in sorted(names, key=lambda name: (name != "PG_VERSION", name)):
        if os.path.lexists(target / name):
            files.remove(data / name)  # another program has made it again since an interrupted call
        else:
            (data / name).rename(target / name)
    files.sync(target, data)


def move_global(data: Path, target: Path) -> None:
    if (data / "global").exists():
        (data / "global").rename(target / "global")
    files.sync(target, data)


def _take_along(folder: Path, target: Path) -> None:
    """The folder may be on another volume."""
    partial = target.with_name("partial")
    files.remove(partial)
    if target.exists():
        return
    try:
        folder.rename(target)
    except OSError:
        if files.size(folder) > host.spare_room(target.parent) - files.size(target.parents[1] / "base"):
            print(f"warning: {folder.resolve()} is deleted, because it does not fit on the data volume beside a clone", file=sys.stderr)
            return
        shutil.copytree(folder, partial)
        files.sync(partial, *partial.rglob("*"))
        partial.rename(target)
    files.sync(target.parent, target.parents[1])


def _empty_tablespaces(before: Path) -> None:
    """A clone needs their folders empty."""
    for link in tablespace_links(before):
        if not link.readlink().is_absolute():
            continue
        home = before / f"tablespace-{link.name}"
        home.mkdir(exist_ok=True)
        for folder in version_folders(link):
            _take_along(folder, home / folder.name)
            files.remove(folder)
            files.sync(link)
        files.relink(link, Path("..", home.name))


def retire(layout: Layout, identifier: str) -> None:
    if system_id(layout.data) != identifier:
        return
    obstacles.require_movable(layout.data)
    work.discard(layout)
    supervised.end_quickly(layout.data)
    with data_lock.held(layout.data):
        files.remove(layout.data / contract.RESERVE)  # on a full disk, the new folder needs its room
        is_resumed = not (layout.data / "PG_VERSION").exists() and not (layout.before / "global").exists()
        if not is_resumed:
            delete(layout)
        layout.before.mkdir(parents=True, exist_ok=True)
        files.sync(layout.before.parent)
        move_all_but_global(layout.data, layout.before)
        _empty_tablespaces(layout.before)
        move_global(layout.data, layout.before)
