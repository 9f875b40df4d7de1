"""What Patroni waits for when it stops a primary on purpose."""
import contextlib
import os
import socket
import time

HOLD_SOCKET = "/run/fluxpg-pool/hold"
HOLD_SECONDS = 6  # fluxpgd gives transactions 5 s


def hold_clients() -> None:
    """Returns when the pools of all nodes have finished their transactions, or at once without fluxpgd."""
    with contextlib.suppress(OSError), socket.socket(socket.AF_UNIX) as daemon:
        daemon.settimeout(HOLD_SECONDS)
        daemon.connect(HOLD_SOCKET)
        daemon.recv(1)


def let_standbys_catch_up(data_dir: str) -> None:
    """Waits a second at most. The postmaster ends only after its standbys have confirmed all WAL."""
    end = time.monotonic() + 1
    while time.monotonic() < end and os.path.exists(os.path.join(data_dir, "postmaster.pid")):
        time.sleep(0.01)
