"""GET /vitals: whether this node's disk and postmaster answer. The other nodes ask while this node's fluxpgd is silent."""
import contextlib
import errno
import os
import socket
import struct
import threading
import time
from collections.abc import Callable
from pathlib import Path

from fluxpg.common import files

DISK_ERRORS = (errno.EROFS, errno.EIO, errno.EUCLEAN, errno.ESTALE, errno.ENOTCONN)
SSL_REQUEST = struct.pack("!II", 8, 80877103)
USUAL = 0.2  # seconds for which a request waits for a check
FORGET = 10  # seconds after which an error says nothing about the present


class Check:
    """Runs a call that may hang, at most once at a time. The call returns what is wrong, or ""."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._thread = threading.Thread()
        self._fault = ""
        self._since = self._ended = 0.0

    def ask(self, call: Callable[[], str]) -> tuple[str, int]:
        """Returns the fault and its age in milliseconds, or "" and 0."""
        with self._lock:
            if not self._thread.is_alive():
                if not self._fault or time.monotonic() - self._ended > FORGET:
                    self._fault, self._since = "does not answer", time.monotonic()
                self._thread = threading.Thread(target=self._run, args=(call,), daemon=True)
                self._thread.start()
                self._thread.join(USUAL)
            fault = self._fault
            return fault, int(1000 * (time.monotonic() - self._since)) if fault else 0

    def _run(self, call: Callable[[], str]) -> None:
        self._fault, self._ended = call(), time.monotonic()


def write_through(directory: str) -> str:
    try:
        os.utime(directory)
        files.sync(Path(directory))
    except OSError as error:
        if error.errno in DISK_ERRORS:
            return f"cannot be written: {error.strerror}"
    return ""


def knock(path: str) -> str:
    """Only a hang is a fault: Patroni itself cares for a PostgreSQL that is down."""
    with contextlib.suppress(OSError), socket.socket(socket.AF_UNIX) as server:
        server.connect(path)
        server.sendall(SSL_REQUEST)
        server.recv(1)
    return ""


DISK, POSTMASTER = Check(), Check()


def examine(data_dir: str, login: dict[str, str]) -> dict[str, str | int]:
    disk, disk_ms = DISK.ask(lambda: write_through(data_dir))
    _, postmaster_ms = POSTMASTER.ask(lambda: knock(f"{login.get('host')}/.s.PGSQL.{login.get('port')}"))
    return {"disk": disk, "disk_ms": disk_ms, "postmaster_ms": postmaster_ms}
