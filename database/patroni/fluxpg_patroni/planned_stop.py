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
from fluxpg.contract import DRAIN_SECONDS, HOLD_SOCKET, UPGRADE_STOP

from . import server_messages

HOLD_SECONDS = DRAIN_SECONDS + 1
SESSIONS_END_SECONDS = 5
RENEW_SECONDS = 1
# The titles of the processes that may still have work when all sessions have ended. The cluster's name stands before them.
OUTLASTS_SESSIONS = re.compile(r"postgres: (\S+: )?(archiver|background writer|checkpointer|logger|startup|walreceiver|walsummarizer|"
                               r"walwriter|io worker)( |$)")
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


def limit_sessions(postmaster: psutil.Process) -> None:
    """Call this when the postmaster has been told to stop. It waits for its sessions without a limit, and takes no writes meanwhile."""
    with contextlib.suppress(psutil.Error):
        timer = threading.Timer(SESSIONS_END_SECONDS, _kill_sessions, [postmaster.children()])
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


def postmaster_ends(data_dir: str) -> bool:
    """Waits a second at most. The postmaster ends only after its connected standbys have confirmed all WAL."""
    end = time.monotonic() + 1
    while os.path.exists(os.path.join(data_dir, "postmaster.pid")):
        if time.monotonic() > end:
            return False
        time.sleep(0.01)
    return True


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
