"""Runs a program that outlives neither its block nor this process."""
import contextlib
import os
import signal
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any, NamedTuple


def ending(code: int) -> str:
    """How a program has ended, for an error that has no better reason. It follows the program's name."""
    if code >= 0:
        return f"ended with exit code {code}"
    return f"was ended by signal {-code}" + ", perhaps for lack of memory" * (code == -signal.SIGKILL)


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
def started(command: list[str], file: Path | None = None, **options: Any) -> Iterator[Child]:
    """Its output goes into `file` or a temporary one, unless the options for Popen say otherwise."""
    # PostgreSQL gets the time to end its own children, and to free its shared memory.
    ends = [signal.SIGQUIT] * (Path(command[0]).name == "postgres") + [signal.SIGKILL]
    with open(file, "wb") if file else tempfile.NamedTemporaryFile() as log, subprocess.Popen(
            ["/usr/bin/setpriv", "--pdeathsig", ends[0].name, *command], stderr=log, start_new_session=True,
            stdin=options.pop("stdin", subprocess.DEVNULL), stdout=options.pop("stdout", log), **options) as process:
        try:
            yield Child(process, Path(log.name))
        finally:
            for number in ends:
                if process.poll() is None:
                    os.killpg(process.pid, number)
                    with contextlib.suppress(subprocess.TimeoutExpired):
                        process.wait(10)
