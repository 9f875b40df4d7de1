"""The primary's last step before the decision. It stops the new server, and makes sure that all is on disk."""
import fcntl
import signal

from ..common import files, host
from ..common.errors import Failed
from . import obstacles, processes, programs, progress, work
from .layout import Layout, major_of


def seal(layout: Layout) -> None:
    if layout.ready.exists():
        return
    # Only the running server proves that no power cut has taken what was not yet on disk.
    server = processes.postmasters(host.postgres_in(layout.new))
    if not server or not layout.built.exists():
        raise Failed("the new server has ended before its data was on disk; try again")
    progress.tell("writing the copy to disk")
    processes.end(signal.SIGINT, server)
    if not programs.is_shut_down(layout.new):
        programs.require("the new server has not shut down cleanly", (layout.work / "server.log").read_text(errors="replace")[-2000:])
    files.remove(layout.new / "postmaster.opts")  # Patroni must not take the private server's settings from it

    failure = f"{layout.new} cannot be written to disk"
    with open(layout.sync_log, errors="replace") as log:
        fcntl.flock(log, fcntl.LOCK_EX)
        programs.require(failure, None if layout.synced.exists() else log.read())
    # Only what the server has changed since the first pass is left to write.
    programs.require(failure, programs.run(major_of(layout.new), ["initdb", "--sync-only", layout.new]))
    work.require_old_at_rest(layout)
    obstacles.require_movable(layout.data)
    work.declare_ready(layout)
