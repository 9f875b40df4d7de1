"""What Patroni waits for when it stops a primary on purpose."""
import contextlib
import fcntl
import logging
import os
import re
import signal
import socket
import threading
import time
from typing import Any, Callable, Iterator

import psutil
from fluxpg.common.host import wait_until
from fluxpg.contract import DRAIN_SECONDS, HOLD_SOCKET, UPGRADE_STOP

from . import server_messages

HOLD_SECONDS = DRAIN_SECONDS + 1
SESSIONS_END_SECONDS = 5
RENEW_SECONDS = 1
# The titles of the processes that may still have work when all sessions have ended. The cluster's name stands before them.
OUTLASTS_SESSIONS = re.compile(r"postgres: (\S+: )?(archiver|background writer|checkpointer|logger|startup|walreceiver|walsummarizer|"
                               r"walwriter|io worker)( |$)")
# A checkpointer that makes the last checkpoint says so in its title.
WAITS_FOR_ORDERS = re.compile(r"postgres: (\S+: )?(checkpointer|io worker \d+)")
LOGGER = re.compile(r"postgres: (\S+: )?logger( |$)")
WAL_SENDER = re.compile(r"postgres: (\S+: )?walsender ")
# A session's title begins with its role, which may be called "logger". Its client's address tells it from the real one.
CLIENT_ADDRESS = re.compile(r"\S\(\d+\)|\[local\]")

logger = logging.getLogger(__name__)


def hold_clients() -> None:
    """Returns when the pools of all nodes have finished their transactions, or at once without fluxpgd."""
    with contextlib.suppress(OSError), socket.socket(socket.AF_UNIX) as daemon:
        daemon.settimeout(HOLD_SECONDS)
        daemon.connect(HOLD_SOCKET)
        daemon.recv(1)


def see_stop_through(postmaster: psutil.Process) -> None:
    """Call this when the postmaster has been told to stop. It waits for its children without a limit, and takes no writes meanwhile."""
    def watch(children: list[psutil.Process]) -> None:
        _kill_sessions(children)
        _end_idle_stop(postmaster)

    with contextlib.suppress(psutil.Error):
        timer = threading.Timer(SESSIONS_END_SECONDS, watch, [postmaster.children()])
        timer.daemon = True
        timer.start()


def _catches(process: psutil.Process, number: signal.Signals) -> bool:
    with open(f"/proc/{process.pid}/status") as status:
        mask = next(line.split()[1] for line in status if line.startswith("SigCgt:"))
    return bool(int(mask, 16) & (1 << (number - 1)))


def _is_session(process: psutil.Process) -> bool:
    title = " ".join(process.cmdline())
    if WAL_SENDER.match(title):
        # A role may be called "walsender", too. The postmaster ends real senders with SIGUSR2, which sessions ignore.
        return not _catches(process, signal.SIGUSR2)
    return bool(CLIENT_ADDRESS.search(title) or not OUTLASTS_SESSIONS.match(title))


def _kill_sessions(processes: list[psutil.Process]) -> None:
    for process in processes:
        with contextlib.suppress(psutil.Error, OSError):
            # is_running() also notices that another process has got the same id.
            if process.is_running() and _is_session(process):
                process.kill()
                logger.warning("Killed the session %d, which kept PostgreSQL from stopping for %d s", process.pid, SESSIONS_END_SECONDS)
                server_messages.tell_of_cancel(f"kills the session {process.pid}, which kept PostgreSQL from stopping")


def _sleep_of_children(postmaster: psutil.Process) -> dict[int, int]:
    """How often each child has gone to sleep. Empty if one of them works, or may still get work from outside."""
    try:
        # The sessions that remain are those that the postmaster is turning away, and the logger writes of them.
        children = [child for child in postmaster.children() if not _is_session(child) and not LOGGER.match(" ".join(child.cmdline()))]
        if all(WAITS_FOR_ORDERS.fullmatch(" ".join(child.cmdline()).strip()) and child.status() == psutil.STATUS_SLEEPING
               for child in children):
            return {child.pid: child.num_ctx_switches().voluntary for child in children}
    except (psutil.Error, OSError):
        pass  # a child has just ended
    return {}


def _end_idle_stop(postmaster: psutil.Process) -> None:
    """After a crash, PostgreSQL starts its children again. If it is told to stop before it has recovered, it waits for the
    checkpointer, but never tells that to end."""
    before: dict[int, int] = {}
    with contextlib.suppress(psutil.Error):
        while postmaster.is_running():
            now = _sleep_of_children(postmaster)
            if now and now == before:
                logger.warning("Stopping PostgreSQL immediately, because its stop stands still after a crash")
                return postmaster.send_signal(signal.SIGQUIT)
            before = now
            time.sleep(1)


def postmaster_ends(data_dir: str) -> bool:
    """Waits a second at most. The postmaster ends only after its connected standbys have confirmed all WAL."""
    return wait_until(lambda: not os.path.exists(os.path.join(data_dir, "postmaster.pid")), 1)


def try_briefly(write: Callable[[], object]) -> None:
    """For a last write to etcd, which has no majority if all nodes stop."""
    thread = threading.Thread(target=write, daemon=True)
    thread.start()
    thread.join(1)


def is_for_upgrade() -> bool:
    """The sign is a lock, because that ends with the program that has asked for the stop."""
    try:
        with open(UPGRADE_STOP) as sign:
            fcntl.flock(sign, fcntl.LOCK_SH | fcntl.LOCK_NB)
    except OSError as error:
        return isinstance(error, BlockingIOError)
    return False


@contextlib.contextmanager
def lease_renewed(dcs: Any) -> Iterator[None]:
    """Patroni's loop has ended, and clients, consumers and the archive together may take longer than the lease lasts."""
    ended = threading.Event()

    def renew() -> None:
        while not ended.is_set():
            try:
                dcs._client.lease_keepalive(dcs._lease)
            except Exception as error:
                logger.warning("The leader key's lease was not renewed: %r", error)
            ended.wait(RENEW_SECONDS)

    threading.Thread(target=renew, daemon=True).start()
    try:
        yield
    finally:
        ended.set()
