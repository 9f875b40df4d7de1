"""Finds and ends what a step has started. pg_upgrade's servers leave their parent, so a variable marks all descendants."""
import contextlib
import os
import signal
from collections.abc import Callable, Iterator
from pathlib import Path

import psutil

from ..common import files, host, temporary

MARK = "UPGRADE_DATABASE_FOLDER"
STOP_SECONDS = 10  # for a server to end by itself


@contextlib.contextmanager
def as_root() -> Iterator[None]:
    before = os.getresuid()
    os.setresuid(0, 0, 0)
    try:
        yield
    finally:
        os.setresuid(*before)


def _lives(process: psutil.Process) -> bool:
    with contextlib.suppress(psutil.NoSuchProcess):
        return bool(process.is_running() and process.status() != psutil.STATUS_ZOMBIE)
    return False


def end(number: int, processes: list[psutil.Process], seconds: float = float("inf")) -> None:
    host.send(number, processes)
    host.wait_until(lambda: not any(map(_lives, processes)), seconds)


def mark_children(folder: Path) -> None:
    os.environ[MARK] = str(folder)


def _marked(folder: Path) -> list[psutil.Process]:
    def is_marked(process: psutil.Process) -> bool:
        # A server's children overwrite their variables with their title.
        works_there = process.name() == "postgres" and Path(process.cwd()).is_relative_to(folder)
        return works_there or process.environ().get(MARK) == str(folder)

    return host.those(psutil.process_iter(), is_marked)


def postmasters(processes: list[psutil.Process]) -> list[psutil.Process]:
    return host.those(processes, lambda process: any(program.endswith("/bin/postgres") for program in process.cmdline()[:1]))


def end_marked(folder: Path) -> None:
    """Servers shut down cleanly if they can, so that the old data needs no crash recovery."""
    while marked := _marked(folder):
        of_servers = host.running("postgres")
        if programs := [process for process in marked if process not in of_servers]:
            end(signal.SIGKILL, programs)
            continue
        end(signal.SIGINT, postmasters(marked), STOP_SECONDS)
        end(signal.SIGQUIT, postmasters(marked), STOP_SECONDS)
        end(signal.SIGKILL, marked)


def end_server(data: Path) -> None:
    """Without a checkpoint. SIGQUIT comes first, so that the server frees its shared memory."""
    end(signal.SIGQUIT, postmasters(host.postgres_in(data)), STOP_SECONDS)
    host.end_postgres(data)


@contextlib.contextmanager
def scratch_folder(at_last: Callable[[], None] = lambda: None) -> Iterator[Path]:
    """A second process removes the folder and ends all that was started in the block, also if this one is killed."""
    with temporary.folder() as folder:
        watched, held = os.pipe()
        cleaner = os.fork()
        if cleaner == 0:
            try:
                os.setsid()
                os.close(held)
                os.read(watched, 1)
                end_marked(folder)
                files.remove(folder)
                at_last()
            finally:
                os._exit(0)
        os.close(watched)
        mark_children(folder)
        try:
            yield folder
        finally:
            os.close(held)
            os.waitpid(cleaner, 0)
