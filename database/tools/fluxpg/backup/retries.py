"""Lets a restore outlast a repository that is busy or away, without hiding a file that is damaged.

As a program, it runs pgBackRest in this way: patience CONF STANZA ARGUMENT...
"""
import sys
import time
from collections.abc import Callable
from typing import TypeVar

from . import pgbackrest
from .errors import Cancelled, Failed, Unavailable, Undecodable
from .pgbackrest import Stanza

Result = TypeVar("Result")
Waiting = Callable[[Failed], None]

OUTAGE = 1800  # seconds without progress; after that another node gets its turn, which may reach the repository
FIRST_PAUSE, LONGEST_PAUSE = 1, 10  # seconds
ATTEMPTS = 3  # in a row that fail although the repository answers


def outlast(work: Callable[[], Result], waiting: Waiting = lambda _: None, progress: Callable[[], int] = int) -> Result:
    """Repeats `work` while the repository does not deliver. Calls `waiting` before each pause. `progress` tells how much is done."""
    done, pause, end = -1, FIRST_PAUSE, 0.0
    while True:
        try:
            return work()
        except Unavailable as error:
            if (now_done := progress()) > done:
                done, pause, end = now_done, FIRST_PAUSE, time.monotonic() + OUTAGE
            if time.monotonic() > end:
                raise
            waiting(error)
        time.sleep(pause)
        pause = min(2 * pause, LONGEST_PAUSE)


def _answers(stanza: Stanza) -> bool:
    try:
        return pgbackrest.info(stanza) is not None
    except Failed:
        return False


def _confirmed(stanza: Stanza, work: Callable[[], Result]) -> Result:
    """A folder that is no longer mounted, and a bucket that is gone, call each file missing. So a fault counts only if the rest works."""
    attempts = 0
    while True:
        try:
            return work()
        except (Cancelled, Unavailable):
            raise
        except Failed as error:
            if not _answers(stanza):
                raise Unavailable.because(str(error)) from None
            attempts += 1
            if attempts == ATTEMPTS:
                raise


def persist(stanza: Stanza, work: Callable[[], Result], waiting: Waiting = lambda _: None, progress: Callable[[], int] = int) -> Result:
    """Like outlast(), for a stanza that has been read before. `work` must continue where it has stopped."""
    return outlast(lambda: _confirmed(stanza, work), waiting, progress)


if __name__ == "__main__":
    source = Stanza(*sys.argv[1:3])
    try:
        persist(source, lambda: pgbackrest.run(source, *sys.argv[3:]))
    except Failed as last:
        # The first line is for feed.py.
        sys.exit(f"{type(last).__name__}\n" + ("the file cannot be decrypted or unpacked" if isinstance(last, Undecodable) else str(last)))
