"""Runs a program that outlives neither its block nor this process."""
import contextlib
import os
import signal
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import NamedTuple


class Child(NamedTuple):
    process: "subprocess.Popen[bytes]"
    file: Path

    def log(self) -> str:
        return self.file.read_text(errors="replace")

    def wait(self, tend: Callable[[], None]) -> int:
        while self.process.poll() is None:
            tend()
            time.sleep(0.03)
        return self.process.returncode


@contextlib.contextmanager
def started(command: list[str], env: dict[str, str] | None = None, keeps_output: bool = False) -> Iterator[Child]:
    """PostgreSQL gets the time to end its own children, and to free its shared memory."""
    end = "QUIT" if Path(command[0]).name == "postgres" else "KILL"
    with tempfile.NamedTemporaryFile() as log, subprocess.Popen(
            ["/usr/bin/setpriv", "--pdeathsig", end, *command], env=env, stdin=subprocess.DEVNULL, stdout=None if keeps_output else log,
            stderr=log, start_new_session=True) as process:
        try:
            yield Child(process, Path(log.name))
        finally:
            if process.poll() is None:
                os.killpg(process.pid, signal.Signals[f"SIG{end}"])
