"""What a primary does to the repository: it sends again what is missing, makes backups, and deletes old ones."""
import re
import tempfile
import time
from pathlib import Path

from ..common import majors
from ..common.wal import SEGMENT_NAME, SEGMENT_SIZE, Lineage, Segment, history_name, parse_history
from . import drops, eras, origin, pgbackrest, postgres, repository, restore_test, wal_queue, writer
from .coverage import Coverage, Local, coverage
from .errors import OTHER_DATABASE, Failed
from .expiry import Expiry, expiry
from .pgbackrest import Stanza
from .settings import CONF, WAL, Settings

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
    stanza = pgbackrest.own_stanza()
    postgres.sql(own, "CHECKPOINT")  # else pgBackRest refuses a new primary, whose control file still has the old timeline
    size = int(postgres.sql(own, "SELECT sum(pg_database_size(oid)) FROM pg_database"))
    options = ["--io-timeout=60", *timeouts(size), "backup"]
    try:
        pgbackrest.run(stanza, f"--type={kind}", *options, nice=nice)
    except Failed as error:
        if "is not later than latest backup label" not in str(error):
            raise
        # After a backup with a date in the future, only the other kind gets a name that sorts behind it.
        expire(own)
        other = "diff" if kind == "full" and repository.backups_in(stanza)[-1].is_ahead(time.time()) else "full"
        pgbackrest.run(stanza, f"--type={other}", *options, nice=nice)
    expire(own)


def expire(own: Settings) -> None:
    claim, tested = writer.read_claim(), restore_test.read(own)
    if not claim or claim.cluster != origin.cluster() or not tested or tested.error:
        return
    stanza = pgbackrest.own_stanza()
    going = expiry(repository.read(stanza), own.retention, time.time(), max(claim.taken_at, origin.restored()[0]))
    _delete(stanza, going)
    known = writer.eras_of(claim)
    is_proved = known[-1].stanza == stanza.name and tested.passed_at > known[-1].since
    ends = {name: periods[-1][1] for name, periods in eras.periods(known).items() if name != stanza.name}
    if going.counted and is_proved:
        for name, end in ends.items():
            _expire_former(own, Stanza(CONF, name), end, going)
    if is_proved or not ends:
        drops.expire(going.horizon)


def _expire_former(own: Settings, stanza: Stanza, end: float, present: Expiry) -> None:
    """For a stanza that the cluster left at `end`. Only that of the predecessor is its past, and so loses its backups one by one."""
    if end < present.oldest:
        writer.require()
        repository.empty(stanza)
        return
    inventory = repository.read(stanza)
    if inventory.database == origin.upgrade().predecessor and inventory.major in majors.carried():
        _delete(stanza, expiry(inventory, own.retention, time.time(), 0, present.counted))


def _delete(stanza: Stanza, going: Expiry) -> None:
    for backup in going.backups:
        writer.require()
        pgbackrest.run(stanza, "expire", f"--set={backup.label}", nice=True)
        if backup.is_ahead(time.time()):  # its name would still count
            pgbackrest.run(stanza, "repo-rm", f"backup/{stanza.name}/backup.history/{backup.label[:4]}/{backup.label}.manifest.gz")
    writer.require()
    repository.remove(stanza, going.segments)


def timeouts(size: int = 0) -> list[str]:
    """pgBackRest waits for the WAL in the queue, and for that which is written while it copies `size` bytes."""
    seconds = 60 + (len(_segments("ready")) * SEGMENT_SIZE + size // 10) // SLOW_UPLOAD
    return [f"--archive-timeout={min(seconds, 86400)}", f"--db-timeout={min(seconds + 1800, 86400)}", "--protocol-timeout=86430"]


def _segments(mark: str) -> frozenset[Segment]:
    return frozenset(Segment.parse(name) for name in wal_queue.marked(WAL, mark) if re.fullmatch(SEGMENT_NAME, name))


def _create_stanza(own: Settings, stanza: Stanza) -> None:
    """pgBackRest writes archive.info and then backup.info. It refuses to go on if it was interrupted, and to begin among empty folders.

    So the missing files are added. That would make existing backups or WAL unreadable, so there must be none that needs them.
    """
    archive, backup = f"archive/{stanza.name}", f"backup/{stanza.name}"
    if repository.files_in(stanza, backup) <= {"backup.info.pgbackrest.tmp"}:
        archived = repository.files_in(stanza, archive)
        if archived == {"archive.info.pgbackrest.tmp"}:
            pgbackrest.run(stanza, "repo-rm", f"{archive}/{archived.pop()}")
        if "archive.info" in archived:
            if f"db-system-id={postgres.identifier(own)}\n".encode() not in pgbackrest.run(stanza, "repo-get", f"{archive}/archive.info"):
                raise Failed(OTHER_DATABASE)
            _put_new(stanza, f"{backup}/backup.info")
        elif not archived and any(pgbackrest.run(stanza, "repo-ls", folder) for folder in (archive, backup)):
            _put_new(stanza, f"{archive}/archive.info", f"{backup}/backup.info")
    pgbackrest.run(stanza, "stanza-create")


def _put_new(stanza: Stanza, *files: str) -> None:
    """Gives the repository these files of a new stanza."""
    with tempfile.TemporaryDirectory() as folder:
        pgbackrest.run(stanza, "stanza-create", "--repo1-type=posix", f"--repo1-path={folder}")
        for file in files:
            pgbackrest.run(stanza, "repo-put", "--raw", file, content=Path(folder, file).read_bytes())


def _compare(own: Settings, recent: bool) -> Coverage:
    stanza = pgbackrest.own_stanza()
    # In this order, a segment that is archived meanwhile is seen at least once.
    before, waiting = postgres.current_segment(own), _segments("ready")
    if not before:
        raise Failed("this node is no longer the primary")
    history = WAL / history_name(before.timeline)
    forks = parse_history(before.timeline, history.read_text()) if history.exists() else {}
    inventory = repository.read(stanza, recent=Lineage(before.timeline, forks) if recent else None)
    after = postgres.current_segment(own)
    if not after or (before.timeline, stanza) != (after.timeline, pgbackrest.own_stanza()):
        raise Failed("this node is no longer the primary")
    if not inventory.database:
        _create_stanza(own, stanza)
    elif inventory.database != postgres.identifier(own):
        raise Failed(OTHER_DATABASE)
    local = Local(time.time(), before, forks, waiting | _segments("ready"), _segments("done") - waiting, after.number)
    return coverage(inventory, local)
