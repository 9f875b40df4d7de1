"""What a restore and an upgrade leave in the data directory. Each clone has it, and the next restore replaces it."""
import contextlib
import json
import os
import struct
from pathlib import Path
from typing import NamedTuple

from ..common import majors
from ..contract import UPGRADE_SWITCHING, UPGRADE_WORK, UPGRADED
from . import eras, old_records
from .errors import Busy, Failed
from .settings import DATA, RESTORED

FILE = "restored-origin.json"
KEYS = ("name", "timeline", "reached", "wish")  # of the fields of Origin in that file


class Origin(NamedTuple):
    name: str = ""  # random; empty: this is the database's first cluster, or its restore has left no such file
    timeline: int = 0  # the first of its own
    reached: float = 0  # the time of the last commit that it has got from the repository
    restore_point: str = ""  # see Settings.restore_point


class Upgrade(NamedTuple):
    """All is 0 for a database that no upgrade has made."""
    predecessor: int = 0  # its system identifier
    at: float = 0


def _require_one_database() -> None:
    if (DATA / UPGRADE_SWITCHING).exists():
        raise Busy("an upgrade is replacing this node's database")


def is_upgrading() -> bool:
    return os.path.exists(DATA / UPGRADE_WORK)


def upgrade() -> Upgrade:
    _require_one_database()
    try:
        said = json.loads((DATA / UPGRADED).read_text())
        return Upgrade(int(said["system_id"]), float(said["at"]))
    except FileNotFoundError:
        return Upgrade()
    except (ValueError, KeyError, TypeError):
        raise Failed(f"{DATA / UPGRADED} is damaged. Copy it from another node") from None


def stanza() -> str:
    """Where the backups of this node's database belong."""
    made = upgrade()
    if not made.predecessor:
        return eras.MAIN
    major = majors.of_data(DATA)
    if not major:
        raise Failed(f"{DATA / 'PG_VERSION'} is missing or damaged")
    return eras.name(major, made.at)


def read() -> Origin:
    with contextlib.suppress(OSError, ValueError, TypeError):
        stored = json.loads((DATA / FILE).read_text())
        found = Origin(**{field: stored[key] for field, key in zip(Origin._fields, KEYS, strict=True) if key in stored})
        return found._replace(restore_point=old_records.restore_point(found.restore_point))
    return Origin("unknown" if (DATA / FILE).exists() else "")


def write(data: Path, origin: Origin) -> None:
    (data / FILE).write_text(json.dumps(dict(zip(KEYS, origin, strict=True))))


def database() -> int:
    """The system identifier."""
    _require_one_database()
    with open(DATA / "global/pg_control", "rb") as control:
        return int(struct.unpack("=Q", control.read(8).ljust(8))[0])


def _cluster(identifier: int) -> str:
    return "-".join(filter(None, (str(identifier), read().name)))


def cluster() -> str:
    return _cluster(database())


def former_cluster() -> str:
    """What cluster() was before the upgrade; empty without one."""
    predecessor = upgrade().predecessor
    return _cluster(predecessor) if predecessor else ""


def first_timeline() -> int:
    """The one that the restore began. 0 without a restore, and after a later upgrade, which counts timelines anew."""
    return 0 if upgrade().at > restored()[0] else read().timeline


def restored() -> tuple[float, str]:
    """When this database was restored, and how far that went."""
    with contextlib.suppress(FileNotFoundError, ValueError):
        at, end = (DATA / RESTORED).read_text().split("\n")
        return float(at), end
    return 0, ""
