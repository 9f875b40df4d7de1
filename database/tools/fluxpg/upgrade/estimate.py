"""How long clients will wait, in parts that each say on what they rest."""
import os
import tempfile
import time
from pathlib import Path

from . import finishing
from .servers import Server

SAMPLE_MB = 32
# These are assumed.
STOP_AND_START_SECONDS = 10
NETWORK_MB_PER_SECOND = 25
INDEX_MB_PER_SECOND = 5
LARGE_OBJECTS_PER_SECOND = 5000


def _disk_speed(data: Path) -> float:
    """In MB/s. The file has no name, so a kill leaves nothing behind."""
    block = os.urandom(1 << 20)
    with tempfile.TemporaryFile(dir=data, prefix="pgsql_tmp") as file:
        began = time.monotonic()
        file.writelines([block] * SAMPLE_MB)
        file.flush()
        os.fsync(file.fileno())
        return SAMPLE_MB / (time.monotonic() - began)


def parts(own: Server, data: Path, size: int, nodes: int, rehearsed: float) -> dict[str, float]:
    """Seconds by their reason."""
    megabytes = size >> 20
    disk = _disk_speed(data)
    found = {"to stop and start (assumed)": STOP_AND_START_SECONDS,
             "to upgrade the schema (as in this rehearsal)": rehearsed,
             f"to copy {megabytes:,} MB (this disk wrote a sample at {disk:,.0f} MB/s)": megabytes / disk}
    if nodes > 1:
        speed = min(disk, NETWORK_MB_PER_SECOND)
        found[f"to send the copy to a standby (assuming {speed:.0f} MB/s)"] = megabytes / speed
    indexes = []
    objects = 0
    for _, session in own.databases():
        indexes += [(its or 0) / (1 << 20) for _, its in session.rows(finishing.STALE_INDEXES)]
        objects += session.value("SELECT count(*) FROM pg_largeobject_metadata")
    if indexes:
        stale = sum(indexes)
        found[f"to rebuild {stale:,.1f} MB of text indexes (assuming {INDEX_MB_PER_SECOND} MB/s)"] = stale / INDEX_MB_PER_SECOND
    if objects >= LARGE_OBJECTS_PER_SECOND:
        found[f"for {objects:,} large objects (assuming {LARGE_OBJECTS_PER_SECOND:,} a second)"] = objects / LARGE_OBJECTS_PER_SECOND
    return found
