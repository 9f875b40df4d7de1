"""The step after the decision. The old files and the new ones change places, one by one, because the data directory is a mount point.

The folders are the journal. While `old` exists in the work folder, all in the data directory is old. After that, all in it is new.
"""
import os

from .. import contract
from ..common import data_lock, files
from ..common.errors import Failed
from . import old_copy, supervised, work
from .layout import Layout


def _move_old_out(layout: Layout) -> None:
    files.remove(layout.data / contract.RESERVE)
    old_copy.move_all_but_global(layout.data, layout.old)
    old_copy.move_global(layout.data, layout.old)
    layout.old.rename(layout.before)
    files.sync(layout.before.parent, layout.work)


def _move_new_in(layout: Layout) -> None:
    for name in sorted(os.listdir(layout.new), key=lambda name: (name == "PG_VERSION", name)):
        files.remove(layout.data / name)  # another program may have made it again
        (layout.new / name).rename(layout.data / name)
    files.sync(layout.data, layout.new)


def switch(layout: Layout) -> None:
    is_done = not layout.work.exists() and (layout.data / contract.UPGRADED).exists()
    if is_done:
        return work.remove(layout)
    if not layout.ready.exists() and not layout.switching.exists():
        raise Failed("this node has no complete copy of the new database to switch to; it must clone")
    supervised.end_quickly(layout.data)
    with data_lock.held(layout.data):
        if not layout.switching.exists():
            old_copy.delete(layout)
            layout.switching.hardlink_to(layout.ready)  # a second name needs no room
        files.sync(layout.work)
        if layout.old.exists():
            _move_old_out(layout)
        _move_new_in(layout)
        work.remove(layout)
