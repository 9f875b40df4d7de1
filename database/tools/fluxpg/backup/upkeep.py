"""What a primary does to the store: it sends again what is missing, makes backups, and deletes old ones."""
import re
import tempfile
import time
from pathlib import Path

from ..common.wal import SEGMENT_NAME, SEGMENT_SIZE, Lineage, Segment, history_name, parse_history
from . import drops, origin, pgbackrest, postgres, proof, store, wal_queue, writer
from .coverage import Coverage, Local, coverage
from .errors import OTHER_DATABASE, Failed
from .expiry import expiry
from .settings import WAL, Settings

SLOW_UPLOAD = 1 << 20  # bytes per second


def mend(own: Settings) -> Coverage:
    """Returns what can be restored once the WAL that waits is archived."""
    writer.require()
    found = _compare(own, recent=True)
    if not found.backups:  # an older one may do
        found = _compare(own, recent=False)
    for name in found.resend:
        wal_queue.add(WAL, name)
    if found.resend:
        postgres.wake_archiver(own)
    return found


def back_up(own: Settings, kind: str, nice: bool = False) -> None:
    writer.require()
    postgres.sql(own, "CHECKPOINT")  # else pgBackRest refuses a new primary, whose control file still has the old timeline
    size = int(postgres.sql(own, "SELECT sum(pg_database_size(oid)) FROM pg_database"))
    options = ["--io-timeout=60", *timeouts(size), "backup"]
    try:
        pgbackrest.run(f"--type={kind}", *options, nice=nice)
    except Failed as error:
        if "is not later than latest backup label" not in str(error):
            raise
        # After a backup with a date in the future, only the other kind gets a name that sorts behind it.
        expire(own)
        pgbackrest.run(f"--type={'diff' if kind == 'full' and store.read(own).backups[-1].is_ahead(time.time()) else 'full'}", *options,
                       nice=nice)
    expire(own)


def expire(own: Settings) -> None:
    claim, proved = writer.read_claim(), proof.read(own)
    if not claim or claim.cluster != origin.cluster() or not proved or proved.error:
        return
    going = expiry(store.read(own), own.retention, time.time(), max(claim.taken_at, origin.restored()[0]))
    for backup in going.backups:
        writer.require()
        pgbackrest.run("expire", f"--set={backup.label}", nice=True)
        if backup.is_ahead(time.time()):  # its name would still count
            pgbackrest.run("repo-rm", f"backup/main/backup.history/{backup.label[:4]}/{backup.label}.manifest.gz")
    writer.require()
    store.remove(going.segments)
    drops.expire(going.horizon)


def timeouts(size: int = 0) -> list[str]:
    """pgBackRest waits for the WAL in the queue, and for that which is written while it copies `size` bytes."""
    seconds = 60 + (len(_segments("ready")) * SEGMENT_SIZE + size // 10) // SLOW_UPLOAD
    return [f"--archive-timeout={min(seconds, 86400)}", f"--db-timeout={min(seconds + 1800, 86400)}", "--protocol-timeout=86430"]


def _segments(mark: str) -> frozenset[Segment]:
    return frozenset(Segment.parse(name) for name in wal_queue.marked(WAL, mark) if re.fullmatch(SEGMENT_NAME, name))


def _create_stanza(own: Settings) -> None:
    """pgBackRest writes archive.info and then backup.info, and refuses to go on if it was interrupted.

    WAL may have arrived since, so the second file is added. That would make existing backups unreadable, so there must be none.
    """
    found = {folder: set(pgbackrest.run("repo-ls", f"{folder}/main").decode(errors="replace").split()) for folder in ("archive", "backup")}
    if found["backup"] <= {"backup.info.pgbackrest.tmp"}:
        if found["archive"] == {"archive.info.pgbackrest.tmp"}:
            pgbackrest.run("repo-rm", "archive/main/archive.info.pgbackrest.tmp")
        if "archive.info" in found["archive"]:
            if f"db-system-id={postgres.identifier(own)}\n".encode() not in pgbackrest.run("repo-get", "archive/main/archive.info"):
                raise Failed(OTHER_DATABASE)
            with tempfile.TemporaryDirectory() as folder:
                pgbackrest.run("stanza-create", "--repo1-type=posix", f"--repo1-path={folder}")
                pgbackrest.run("repo-put", "--raw", "backup/main/backup.info", content=Path(folder, "backup/main/backup.info").read_bytes())
    pgbackrest.run("stanza-create")


def _compare(own: Settings, recent: bool) -> Coverage:
    # In this order, a segment that is archived meanwhile is seen at least once.
    before, waiting = postgres.current_segment(own), _segments("ready")
    if not before:
        raise Failed("this node is no longer the primary")
    history = WAL / history_name(before.timeline)
    forks = parse_history(before.timeline, history.read_text()) if history.exists() else {}
    inventory = store.read(own, recent=Lineage(before.timeline, forks) if recent else None)
    after = postgres.current_segment(own)
    if not after or before.timeline != after.timeline:
        raise Failed("this node is no longer the primary")
    if not inventory.database:
        _create_stanza(own)
    elif inventory.database != postgres.identifier(own):
        raise Failed(OTHER_DATABASE)
    local = Local(time.time(), before, forks, waiting | _segments("ready"), _segments("done") - waiting, after.number)
    return coverage(inventory, local)
