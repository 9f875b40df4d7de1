"""What Patroni waits for when it stops a primary on purpose."""
import contextlib
import os
import socket
import threading
import time
from typing import Callable

from fluxpg.contract import DRAIN_SECONDS, HOLD_SOCKET

HOLD_SECONDS = DRAIN_SECONDS + 1


def hold_clients() -> None:
    """Returns when the pools of all nodes have finished their transactions, or at once without fluxpgd."""
    with contextlib.suppress(OSError), socket.socket(socket.AF_UNIX) as daemon:
        daemon.settimeout(HOLD_SECONDS)
        daemon.connect(HOLD_SOCKET)
        daemon.recv(1)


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
