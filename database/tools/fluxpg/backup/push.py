"""PostgreSQL's archive_command: only the repository's writer sends its WAL.

pgBackRest makes no backup unless that setting contains its name.
"""
import contextlib
import signal
import sys
from collections.abc import Iterator
from pathlib import Path

from . import drops, eras, pgbackrest, wal_queue, writer
from .claim import Role
from .errors import Failed
from .settings import DATA

PATIENCE = 10  # seconds. PostgreSQL's end waits for each attempt


@contextlib.contextmanager
def _limited() -> Iterator[None]:
    def give_up(*_: object) -> None:
        raise Failed(f"the repository has not answered within {PATIENCE} s")

    signal.signal(signal.SIGALRM, give_up)
    signal.alarm(PATIENCE)
    try:
        yield
    finally:
        signal.alarm(0)


def _prepare(stanza: pgbackrest.Stanza) -> None:
    """After an upgrade, the first file comes before the service has made the stanza. If this fails, the service tells why."""
    is_first_file = not (wal_queue.SPOOL / stanza.name).exists()
    if is_first_file and eras.is_upgraded(stanza.name):
        with contextlib.suppress(Failed), _limited():
            pgbackrest.run(stanza, "stanza-create", "--no-online", f"--pg1-path={DATA}")


def push(file: Path) -> int:
    """Returns 0 if PostgreSQL may delete the file."""
    try:
        with _limited():
            role = writer.role()
        stanza = pgbackrest.own_stanza()
    except Failed as error:
        print(error, file=sys.stderr)
        return 1
    if role == Role.COPY:
        return 0
    if role != Role.WRITES:
        return 1  # the file waits, as if the repository were away
    _prepare(stanza)
    code = wal_queue.push(stanza, file)
    if code == 0 and drops.wait_to_be_sent():
        with contextlib.suppress(Failed, OSError), _limited():
            drops.send()
    return code


def main(arguments: list[str]) -> int | str:
    return push(Path(arguments[0])) if len(arguments) == 1 else "usage: pgbackrest-push WAL-FILE"
