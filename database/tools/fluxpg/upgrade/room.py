"""Whether each node has room for its data twice."""
import shutil
from pathlib import Path
from typing import Any, NamedTuple

from ..common import files, host
from . import progress
from .layout import major_of

FOR_WAL = 96 << 20  # of the new database, and of the old one during its last stops


class Room(NamedTuple):
    place: str
    free_bytes: int | None  # None: the node has not told
    needed_bytes: int

    def suffices(self) -> bool:
        return self.free_bytes is not None and self.free_bytes >= self.needed_bytes

    def numbers(self) -> str:
        has = "does not tell its free space" if self.free_bytes is None else f"has {self.free_bytes >> 20:,} MB free"
        return f"{self.place} {has}, and needs {self.needed_bytes >> 20:,} MB"

    def refusal(self) -> str:
        cure = "wait until it is healthy" if self.free_bytes is None else "delete data, or give it a larger disk"
        return f"{self.numbers()} for a second copy of the data and a reserve; {cure}"


def _reserve(folder: Path) -> int:
    return shutil.disk_usage(folder).free - host.spare_room(folder)


def measure(data: Path, members: list[dict[str, Any]], largest_rebuilt: int) -> tuple[int, list[Room]]:
    """Also returns the size of the data. Other nodes tell only what is free on their data volume, so the rest is taken from this one."""
    by_device: dict[int, list[Path]] = {}
    for folder in [*progress.table_folders(data, major_of(data)), data / "pg_xact", data / "pg_multixact"]:
        by_device.setdefault(folder.stat().st_dev, []).append(folder)
    total = files.size(*by_device.pop(data.stat().st_dev))
    # A rebuild needs room for the new index, its sort and its WAL.
    needed = total + 3 * largest_rebuilt + FOR_WAL + _reserve(data)
    rooms = [Room(member["name"], (member.get("vitals") or {}).get("free_bytes"), needed) for member in members]
    for folders in by_device.values():
        size = files.size(*folders)
        total += size
        volume = folders[0].resolve().parent
        rooms.append(Room(f"the tablespace in {volume}", shutil.disk_usage(volume).free, size + _reserve(volume)))
    return total, rooms
