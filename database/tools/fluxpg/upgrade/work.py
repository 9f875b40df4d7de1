"""The folder in which the new version is built: its beginning, and its ends."""
import contextlib
import json

from .. import contract
from ..common import files, majors
from ..common.errors import Failed
from . import processes, programs
from .layout import ARRIVING, SOCKETS, Layout, system_id, tablespace_links, version_folders


def begin(layout: Layout) -> None:
    if layout.ready.exists():
        raise Failed(f"{layout.work} has the result of an earlier attempt; let fluxpgd switch to it or discard it")
    discard(layout)
    layout.old.mkdir(parents=True)
    files.sync(layout.work, *(folder for folder in layout.work.parents if folder.is_relative_to(layout.data)))


def declare_ready(layout: Layout) -> None:
    files.write(layout.ready, system_id(layout.new))


def require_old_at_rest(layout: Layout) -> None:
    """If somebody has started Patroni, the copy may be torn, or lack commits. Patroni always starts with a new timeline."""
    timeline = json.loads((layout.new / contract.UPGRADED).read_text())["timeline"]
    now = int(programs.control_data(layout.data)["Latest checkpoint's TimeLineID"])
    if now != timeline or not programs.is_shut_down(layout.data):
        raise Failed("the old server was started during the upgrade; try again, and leave Patroni to fluxpgd meanwhile")


def restore_options(layout: Layout) -> None:
    """pg_upgrade's server has overwritten the file, from which Patroni takes the settings for a crash recovery."""
    with contextlib.suppress(FileNotFoundError):
        layout.options.rename(layout.data / layout.options.name)


def remove(layout: Layout) -> None:
    """fluxpgd sees all of the folder, or nothing."""
    files.remove(layout.trash)
    if layout.work.exists():
        layout.work.rename(layout.trash)
        files.sync(layout.work.parent)
        files.remove(layout.trash)
    files.remove(SOCKETS)


def discard(layout: Layout) -> None:
    if layout.switching.exists():
        raise Failed("the upgrade cannot be discarded, because the files are changing places; let it finish")
    processes.end_marked(layout.work)
    if layout.work.exists():
        files.remove(layout.ready)
        files.sync(layout.work)
        _clear_tablespaces(layout)
        files.remove(layout.new)  # Patroni may start as soon as the folder has gone, and then it needs the room
        restore_options(layout)
    remove(layout)


def _clear_tablespaces(layout: Layout) -> None:
    own = majors.of_data(layout.data)
    for link in filter(lambda link: link.exists(), tablespace_links(layout.data)):
        files.remove(link / ARRIVING)
        for folder, major in version_folders(link).items():
            if own is not None and major > own:
                files.remove(folder)
        files.sync(link)
