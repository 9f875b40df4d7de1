"""What a primary does to the store: it sends again what is missing, and makes backups."""
import re
import time

from . import pgbackrest, postgres, store, wal_queue
from .coverage import Coverage, Local, coverage
from .errors import OTHER_DATABASE, Failed
from .settings import WAL, Settings
from .wal import SEGMENT_NAME, SEGMENT_SIZE, Segment, history_name, parse_history

SLOW_UPLOAD = 1 << 20  # bytes per second


def mend(own: Settings) -> Coverage:
    """Returns what can be restored once the WAL that waits is archived."""
    found = _compare(own, recent=True)
    if not found.backups:  # an older one may do
        found = _compare(own, recent=False)
    for name in found.resend:
        wal_queue.add(WAL, name)
    if found.resend:
        postgres.wake_archiver(own)
    return found


def back_up(own: Settings, kind: str, nice: bool = False) -> None:
    postgres.sql(own, "CHECKPOINT")  # else pgBackRest refuses a new primary, whose control file still has the old timeline
    size = int(postgres.sql(own, "SELECT sum(pg_database_size(oid)) FROM pg_database"))
    pgbackrest.run(f"--type={kind}", "--io-timeout=60", *timeouts(size), "backup", nice=nice)


def timeouts(size: int = 0) -> list[str]:
    """pgBackRest waits for the WAL in the queue, and for that which is written while it copies `size` bytes."""
    seconds = 60 + (len(_segments("ready")) * SEGMENT_SIZE + size // 10) // SLOW_UPLOAD
    return [f"--archive-timeout={min(seconds, 86400)}", f"--db-timeout={min(seconds + 1800, 86400)}", "--protocol-timeout=86430"]


def _segments(mark: str) -> frozenset[Segment]:
    return frozenset(Segment.parse(name) for name in wal_queue.marked(WAL, mark) if re.fullmatch(SEGMENT_NAME, name))


def _compare(own: Settings, recent: bool) -> Coverage:
    # In this order, a segment that is archived meanwhile is seen at least once.
    before, waiting = postgres.current_segment(own), _segments("ready")
    inventory = store.read(own, recent=recent)
    after = postgres.current_segment(own)
    if not before or not after or before.timeline != after.timeline:
        raise Failed("this node is no longer the primary")
    if not inventory.database:
        pgbackrest.run("stanza-create")
    elif inventory.database != postgres.identifier(own):
        raise Failed(OTHER_DATABASE)
    history = WAL / history_name(before.timeline)
    forks = parse_history(before.timeline, history.read_text()) if history.exists() else {}
    local = Local(time.time(), before, forks, waiting | _segments("ready"), _segments("done") - waiting, after.number)
    return coverage(inventory, local, own.queue_max)
