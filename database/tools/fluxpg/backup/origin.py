"""What a restore leaves in the data directory. Each clone has it, and the next restore replaces it."""
import contextlib
import json
import struct
from pathlib import Path
from typing import NamedTuple

from .settings import DATA, RESTORED

FILE = "restored-origin.json"


class Origin(NamedTuple):
    name: str = ""  # random; empty: this is the database's first cluster, or 0.2.0 has restored it
    timeline: int = 0  # the first of its own
    reached: float = 0  # the time of the last commit that it has got from the store
    wish: str = ""  # see Settings.wish


def read() -> Origin:
    with contextlib.suppress(OSError, ValueError, TypeError):
        return Origin(**{name: value for name, value in json.loads((DATA / FILE).read_text()).items() if name in Origin._fields})
    return Origin("unknown" if (DATA / FILE).exists() else "")


def write(data: Path, origin: Origin) -> None:
    (data / FILE).write_text(json.dumps(origin._asdict()))


def database() -> int:
    """The system identifier."""
    with open(DATA / "global/pg_control", "rb") as control:
        return int(struct.unpack("=Q", control.read(8).ljust(8))[0])


def cluster() -> str:
    return "-".join(filter(None, (str(database()), read().name)))


def restored() -> tuple[float, str]:
    """When this database was restored, and how far that went."""
    with contextlib.suppress(FileNotFoundError, ValueError):
        at, end = (DATA / RESTORED).read_text().split("\n")
        return float(at), end
    return 0, ""
