"""This container's users, processes and disks."""
import contextlib
import os
import pwd
import shutil
import signal
import time
from collections.abc import Callable, Iterable
from pathlib import Path

import psutil

from .. import contract


def become_postgres(may_return: bool = False) -> None:
    """With `may_return`, this process can become root again, but the programs that it starts cannot."""
    user = pwd.getpwnam("postgres")
    if os.geteuid() == 0:
        os.initgroups("postgres", user.pw_gid)
        os.setgid(user.pw_gid)
        os.setresuid(user.pw_uid, user.pw_uid, 0 if may_return else user.pw_uid)
    if os.geteuid() == user.pw_uid:
        os.environ["HOME"] = user.pw_dir  # libpq refuses TLS if it cannot look for certificates there


def wait_until(condition: Callable[[], object], seconds: float = float("inf"), pause: float = 0.01) -> bool:
    """False if the time has run out."""
    end = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > end:
            return False
        time.sleep(pause)
    return True


def yield_to_clients() -> None:
    """For this process and its children. The sessions of clients already have the lowest priority that `nice` can give."""
    with contextlib.suppress(OSError):  # a sandbox may forbid it
        os.sched_setscheduler(0, os.SCHED_IDLE, os.sched_param(0))


def running(*names: str) -> list[psutil.Process]:
    found = []
    for process in psutil.process_iter():
        with contextlib.suppress(psutil.NoSuchProcess):
            if process.name() in names and process.status() != psutil.STATUS_ZOMBIE:
                found.append(process)
    return found


def those(processes: Iterable[psutil.Process], test: Callable[[psutil.Process], object]) -> list[psutil.Process]:
    """Leaves out each one that has ended, or that this user may not look at."""
    found = []
    for process in processes:
        with contextlib.suppress(psutil.Error, OSError):
            if test(process):
                found.append(process)
    return found


def send(number: int, processes: list[psutil.Process]) -> None:
    for process in processes:
        with contextlib.suppress(psutil.NoSuchProcess):
            process.send_signal(number)


def postgres_in(data: Path) -> list[psutil.Process]:
    """Not those of a trial restore. Only their own user may ask for their directory."""
    return those(running("postgres"), lambda process: data.samefile(process.cwd()))


def end_postgres(data: Path, patience: float = float("inf")) -> None:
    """A busy session outlives its postmaster, and postmaster.pid may be damaged. A process that waits for the disk ends only later."""
    end = time.monotonic() + patience
    while processes := postgres_in(data):
        send(signal.SIGKILL, processes)
        if time.monotonic() >= end:
            return
        time.sleep(0.1)


def end_restore_workers(folder: Path) -> None:
    """The workers of pgBackRest outlive it, and go on writing files by their paths. That would undo WAL which a later restore replays."""
    def writes_there(process: psutil.Process) -> bool:
        return any(f"{word}/".startswith(f"--pg1-path={folder}/") for word in process.cmdline())

    while workers := those(running("pgbackrest"), writes_there):
        send(signal.SIGKILL, workers)
        wait_until(lambda: set(workers).isdisjoint(running("pgbackrest")), pause=0.05)  # one that waits for the disk ends only later


def spare_of(total: int, free: int) -> int:
    """Twice the room below which fluxpgd refuses writes stays free: it also keeps a reserve, and the volumes may share a disk."""
    usual = max(total // contract.FULL_AT_SHARE, contract.FULL_AT_LEAST_MB << 20)
    return free - 2 * min(usual, total // contract.FULL_AT_MOST_SHARE, contract.FULL_AT_MOST_MB << 20)


def spare_room(folder: Path) -> int:
    disk = shutil.disk_usage(folder)
    return spare_of(disk.total, disk.free)
