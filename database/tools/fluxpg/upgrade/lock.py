"""One step at a time. A step outlives the daemon that has started it, so the next daemon may meet it."""
import contextlib
import fcntl
import os
import signal
import struct
import time
from collections.abc import Iterator
from pathlib import Path

from .. import contract
from ..common.errors import Failed

FILE = Path(contract.DAEMON_RUN, "upgrade.lock")
OVERRULE = ("discard", "switch", "retire")  # these end an earlier step, and the others wait for it
# The kernel tells who holds a lock and on how many bytes. So nothing is written, which a full disk could prevent.
BYTES_OF_SWITCH = 2
FLOCK = struct.Struct("hhqqi4x")


def _holder(descriptor: int) -> tuple[int, bool]:
    """Its process id or 0, and whether it is a switch."""
    answer = fcntl.fcntl(descriptor, fcntl.F_GETLK, FLOCK.pack(fcntl.F_WRLCK, os.SEEK_SET, 0, 1, 0))
    _, _, _, length, process = FLOCK.unpack(answer)
    return process, length == BYTES_OF_SWITCH


@contextlib.contextmanager
def held(verb: str) -> Iterator[None]:
    with open(FILE, "a") as file:
        while True:
            with contextlib.suppress(BlockingIOError):
                fcntl.lockf(file, fcntl.LOCK_EX | fcntl.LOCK_NB, BYTES_OF_SWITCH if verb == "switch" else 1)
                break
            holder, is_switch = _holder(file.fileno())
            if is_switch and verb == "discard":
                raise Failed("the upgrade cannot be discarded, because the files are changing places; let it finish")
            may_end = verb in OVERRULE and not is_switch
            if may_end and holder > 0:
                with contextlib.suppress(ProcessLookupError):
                    os.kill(holder, signal.SIGKILL)
            time.sleep(0.01)
        yield
