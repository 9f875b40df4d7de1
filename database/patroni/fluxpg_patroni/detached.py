"""Starts a program that is no child of Patroni. The go-between is a bare interpreter, which starts much faster than Patroni."""
import os
import subprocess
import sys

GO_BETWEEN = "import os, subprocess, sys; os.write(int(sys.argv[1]), b'%d' % subprocess.Popen(sys.argv[2:]).pid)"


def start(command: list[str], env: dict[str, str]) -> int | None:
    """Returns the process id, or None after an error on stderr."""
    source, sink = os.pipe()
    with open(source, "rb") as answer:
        try:
            subprocess.run([sys.executable, "-ISc", GO_BETWEEN, str(sink), *command], env=env, pass_fds=[sink], start_new_session=True)
        finally:
            os.close(sink)
        return int(answer.read() or 0) or None
