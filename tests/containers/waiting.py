"""Commands and conditions with deadlines. A deadline only ends a test that hangs, so it is long enough for a busy machine."""
import contextlib
import fcntl
import http.client
import subprocess
import time

import psycopg2

PATIENCE = 300


class CommandFailed(subprocess.CalledProcessError):
    def __str__(self):
        return f"{super().__str__()}\n{self.stdout[-2000:]}{self.stderr[-2000:]}"


NOT_YET = (psycopg2.Error, OSError, http.client.HTTPException, subprocess.SubprocessError)


def run(*command, check=True, timeout=PATIENCE, input="", **options):
    words = [str(word) for word in command]
    result = subprocess.run(words, timeout=timeout, input=input, capture_output=True, text=True, errors="replace", **options)
    if check and result.returncode != 0:
        raise CommandFailed(result.returncode, words, result.stdout, result.stderr)
    return result


@contextlib.contextmanager
def locked(file):
    """Waits until no other process is in such a block for this file."""
    with open(file) as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def wait_until(what, condition, timeout=PATIENCE, step=1.0, quiet=False):
    """Returns the first true result of `condition`. An error of a connection or a command means "not yet"."""
    __tracebackhide__ = True
    start = time.monotonic()
    while True:
        try:
            last = condition()
            if last:
                if not quiet:
                    print(f"{time.strftime('%T')} {what}: after {time.monotonic() - start:.0f} s", flush=True)
                return last
        except NOT_YET as error:
            last = f"{type(error).__name__}: {error}"
        if time.monotonic() - start > timeout:
            raise AssertionError(f"{what}: not within {timeout} s; last seen: {last}")
        time.sleep(step)
