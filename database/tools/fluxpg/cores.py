"""Keeps the sessions of clients off the cores on which the cluster's own programs run, if the container has a quota of processor time.

  share-cores QUOTA    the quota in cores; 0 gives all cores to all programs

Priorities alone are not enough under a quota. Linux stops a container whenever it has used its share, and a core with hundreds of
stopped processes may then pass over one of them for many seconds, whatever its priority. A core without those does not.
"""
import contextlib
import math
import os
import random
import sys
from pathlib import Path
from typing import NamedTuple

from .common import files
from .contract import CORES, PRIORITY_OF_CLIENTS

# More than the quota, because other containers may be using some. But not all, because each busy core takes a part of the quota.
CORES_PER_QUOTA = 4
MOST_CORES = 1024


class Shares(NamedTuple):
    of_clients: list[int]
    of_cluster: list[int]


def divide(cores: list[int], quota: float) -> Shares:
    """Both get all cores unless the clients can use the whole quota on theirs."""
    needed = math.ceil(quota)
    of_cluster = max(math.ceil(quota / 2), len(cores) // 4)  # its proxies carry all traffic
    count = min(CORES_PER_QUOTA * needed, len(cores) - of_cluster)
    if quota == 0 or count < needed:
        return Shares(cores, cores)
    return Shares(cores[:count], cores[count:])


def usable_cores() -> list[int]:
    """After an earlier run, this process has inherited only those of the cluster."""
    if Path(CORES).exists():
        os.sched_setaffinity(0, range(MOST_CORES))  # Linux leaves out those that the container may not use
    return sorted(os.sched_getaffinity(0))


def note(shares: Shares) -> None:
    """The module reads this whenever a process begins to work for clients."""
    os.umask(0o022)  # PostgreSQL runs as another user
    files.write(Path(CORES), " ".join(map(str, shares.of_clients)) + "\n", is_durable=False)


def threads_of_container() -> list[Path]:
    """A container may also see the processes of its host."""
    own = Path("/proc/self/cgroup").read_text()
    found: list[Path] = []
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):  # it has ended
            if (process / "cgroup").read_text() == own:
                found += (process / "task").iterdir()
    return found


def move(thread: Path, shares: Shares) -> None:
    """Without a privilege that containers lack, even root may move only the threads of its own user."""
    works_for_clients = os.getpriority(os.PRIO_PROCESS, int(thread.name)) == PRIORITY_OF_CLIENTS
    user = int((thread / "status").read_text().split("\nUid:")[1].split()[0])
    os.seteuid(user)
    try:
        os.sched_setaffinity(int(thread.name), shares.of_clients if works_for_clients else shares.of_cluster)
    finally:
        os.seteuid(0)


def main(arguments: list[str]) -> None:
    if len(arguments) != 1:
        sys.exit(__doc__)
    cores = usable_cores()
    random.shuffle(cores)  # several nodes on one host shall not all choose the same
    shares = divide(cores, float(arguments[0]))
    note(shares)
    for _ in range(2):  # a process that started during the first round may have inherited the old cores
        for thread in threads_of_container():
            # It may have ended, or be changing its user, as each `docker exec` does at first.
            with contextlib.suppress(FileNotFoundError, ProcessLookupError, PermissionError):
                move(thread, shares)
