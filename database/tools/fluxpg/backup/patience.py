"""Lets a restore outlast a store that is away, without hiding a file that is damaged.

As a program, it runs pgBackRest in this way: patience CONF STANZA ARGUMENT...
"""
import sys
import time
from collections.abc import Callable

from . import pgbackrest
from .errors import Cancelled, Failed, Undecodable
from .pgbackrest import Stanza

OUTAGE = 1800  # seconds; after that another node gets its turn, which may reach the store
ASK_EVERY = 3
ATTEMPTS = 3  # in a row that fail although the store answers


def _answers(stanza: Stanza) -> bool:
    try:
        return pgbackrest.info(stanza) is not None
    except Failed:
        return False


def persist(stanza: Stanza, work: Callable[[], object], waiting: Callable[[Failed], None] = lambda _: None) -> None:
    """Repeats `work`, which must continue where it has stopped. Calls `waiting` again and again while the store is away."""
    attempts = 0
    while True:
        try:
            work()
            return
        except Cancelled:
            raise
        except Failed as error:
            attempts += 1
            end = time.monotonic() + OUTAGE
            while not _answers(stanza):
                if time.monotonic() > end:
                    raise
                attempts = 0
                waiting(error)
                time.sleep(ASK_EVERY)
            if attempts == ATTEMPTS:
                raise


if __name__ == "__main__":
    source = Stanza(*sys.argv[1:3])
    try:
        persist(source, lambda: pgbackrest.run(source, *sys.argv[3:]))
    except Failed as last:
        sys.exit("the file cannot be decrypted or unpacked" if isinstance(last, Undecodable) else str(last))
