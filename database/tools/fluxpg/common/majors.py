"""The major versions of PostgreSQL in this image. Data is always opened with the programs of the one that wrote it."""
import contextlib
import os
import re
from pathlib import Path

from .errors import Failed

ROOT = Path("/usr/lib/postgresql")


def programs(major: int) -> Path:
    return ROOT / str(major) / "bin"


def carried() -> list[int]:
    """The oldest first."""
    return sorted(int(server.parents[1].name) for server in ROOT.glob("[0-9][0-9]/bin/postgres"))


def of_data(data: Path) -> int | None:
    """None if there is no database, or its file is damaged."""
    with contextlib.suppress(OSError):
        if found := re.fullmatch(rb"([0-9]{2})\n?", (data / "PG_VERSION").read_bytes()):
            return int(found[1])
    return None


def for_new_cluster() -> int:
    """For a tool that runs without a daemon. Other images leave values in POSTGRES_VERSION such as 14 or `latest`, which don't count."""
    wanted = os.environ.get("POSTGRES_VERSION", "").strip().partition(".")[0]
    if re.fullmatch("[0-9]{2}", wanted) and int(wanted) > carried()[-1]:
        raise Failed(f"POSTGRES_VERSION is {wanted}, which this image lacks: use an image that has it, or remove that variable")
    return int(wanted if wanted in map(str, carried()) else os.environ["PG_MAJOR"])


def programs_for(data: Path, otherwise: Path | None = None) -> Path:
    """Without data of a major that the image has, these are the newest programs, unless `otherwise` names some."""
    major = of_data(data)
    if major is not None and major in carried():
        return programs(major)
    return otherwise or programs(carried()[-1])
