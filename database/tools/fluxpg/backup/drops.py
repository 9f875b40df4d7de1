"""Keeps in the repository when tables and databases were dropped or truncated. PostgreSQL's module notes it (extension/drops.c)."""
import collections
import contextlib
import fcntl
import time
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

from ..common.text import printable
from ..contract import NOTED_DROPS
from . import repository
from .errors import Undecodable
from .moments import exact
from .settings import CONF

NOTED = Path(NOTED_DROPS)
SENDING = NOTED.with_name("sending")
MOST_OF_ONE, MOST_OF_DAY = 24, 5000  # an application may truncate all day


class Drop(NamedTuple):
    at: float  # when it held its lock, so the last moment with all rows
    what: str
    database: str
    name: str


def parse(noted: bytes) -> list[Drop]:
    """A line ends with a zero byte and a line feed, and each field with a zero byte."""
    rows = (line.decode(errors="replace").split("\0") for line in noted.split(b"\0\n")[:-1])
    return [Drop(int(row[0]) / 1e6, *row[1:]) for row in rows if len(row) == 4 and row[0].isdigit()]


def thinned(drops: Iterable[Drop]) -> list[Drop]:
    """Keeps the first and the last of what repeats itself, and the last of a day."""
    alike = collections.defaultdict(list)
    for drop in sorted(set(drops)):
        alike[drop[1:]].append(drop)
    kept = {drop for each in alike.values() for drop in (each[0], *each[1 - MOST_OF_ONE:])}
    return sorted(sorted(kept, key=lambda drop: (len(alike[drop[1:]]) == 1, drop.at))[-MOST_OF_DAY:])


def _day(seconds: float) -> str:
    return time.strftime("%Y-%m-%d", time.gmtime(seconds))


def _local(file: Path) -> list[Drop]:
    with contextlib.suppress(FileNotFoundError):
        return parse(file.read_bytes())
    return []


def _stored(day: str, conf: str = CONF) -> list[Drop]:
    with contextlib.suppress(Undecodable, TypeError):
        return [Drop(*row) for row in repository.read_own_file(f"drops/{day}", conf) or ()]
    return []


def wait_to_be_sent() -> bool:
    return NOTED.exists() or SENDING.exists()


def send() -> None:
    """Only the repository's writer may call it."""
    with open(__file__) as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not SENDING.exists() and NOTED.exists():
            NOTED.rename(SENDING)
            time.sleep(0.05)  # a session may have it open
        drops = _local(SENDING)
        for day in {_day(drop.at) for drop in drops}:
            repository.write_own_file(f"drops/{day}", thinned([*_stored(day), *(drop for drop in drops if _day(drop.at) == day)]))
        SENDING.unlink(missing_ok=True)


def expire(horizon: float) -> None:
    for day in repository.own_files("drops"):
        if day < _day(horizon):
            repository.remove_own_file(f"drops/{day}")


def read(conf: str, since: float) -> list[Drop]:
    drops = [*_local(NOTED), *_local(SENDING)]
    with ThreadPoolExecutor(4) as pool:
        days = [day for day in repository.own_files("drops", conf) if day >= _day(since)]
        drops += [drop for stored in pool.map(lambda day: _stored(day, conf), days) for drop in stored]
    return sorted(drop for drop in set(drops) if drop.at > since)


def lines(drops: list[Drop]) -> list[str]:
    if not drops:
        return ["No table or database is known to have been dropped or truncated since the oldest backup."]
    said = [f"{exact(drop.at)[:-6]} UTC  {drop.what} {printable(drop.name)}" + (drop.name and " in ") + printable(drop.database)
            for drop in drops]
    return [*said, "Each time is the last moment with the rows. Give it to `fluxpgctl backup extract --at`, or to RESTORE."]
