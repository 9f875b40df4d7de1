"""How long clients will wait, in parts that each say on what they rest."""
import os
import tempfile
import time
from pathlib import Path

from ..common.text import some
from . import indexes, statistics
from .servers import Server

SAMPLE_MB = 32
# These are assumed.
STOP_AND_START_SECONDS = 10
NETWORK_MB_PER_SECOND = 25
INDEX_MB_PER_SECOND = 5
HNSW_MB_PER_SECOND = 0.3  # each row is a search in the graph, and the new server has no parallel workers yet
SCAN_MB_PER_SECOND = 100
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
    stale = []
    objects = 0
    for _, session in own.databases():
        stale += indexes.stale(session)
        objects += session.value("SELECT count(*) FROM pg_largeobject_metadata")
    for is_hnsw, kind, rate in ((False, "indexes", INDEX_MB_PER_SECOND), (True, "HNSW indexes", HNSW_MB_PER_SECOND)):
        if alike := [index for index in stale if (index.method == "hnsw") == is_hnsw]:
            built = sum(index.size for index in alike) / (1 << 20)
            read = sum(index.size_of_table for index in alike) / (1 << 20)
            names = some([index.name for index in sorted(alike, key=lambda index: -index.size)])
            found[f"to rebuild {built:,.1f} MB of {kind} (assuming {rate} MB/s): {names}"] = built / rate + read / SCAN_MB_PER_SECOND
    if not statistics.can_be_kept(own):
        sampled = sum(session.value(statistics.SAMPLED) for _, session in own.databases()) / (1 << 20)
        why = f"for new statistics, because a domain's check calls a function (assuming {SCAN_MB_PER_SECOND} MB/s)"
        found[why] = sampled / SCAN_MB_PER_SECOND
    if objects >= LARGE_OBJECTS_PER_SECOND:
        found[f"for {objects:,} large objects (assuming {LARGE_OBJECTS_PER_SECOND:,} a second)"] = objects / LARGE_OBJECTS_PER_SECOND
    return found
