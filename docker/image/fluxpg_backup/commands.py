"""The commands for people: now, list and check."""
import re
import subprocess
import tempfile
import time
from pathlib import Path

from . import listing, peers, pgbackrest, postgres, store, upkeep
from .errors import OTHER_CHANGES, OTHER_DATABASE, Busy, Failed
from .plan import Plan, plan
from .recovery import Recovery
from .settings import CONF, HOME, Settings
from .text import gigabytes, span
from .wal import SEGMENT_SIZE, parse_lsn


def _require_primary(own: Settings) -> None:
    if not postgres.current_segment(own):
        report = peers.last_report(own)
        raise Failed("The primary makes the backups. Type this there" + (f": {report.node}" if report else ""))


def now(own: Settings, kind: str) -> None:
    _require_primary(own)
    waits = mended = False
    while True:
        begun = time.time()
        try:
            if not mended and upkeep.mend(own).collides:
                raise Failed(OTHER_CHANGES)
            mended = True
            upkeep.back_up(own, kind)
            break
        except Busy:
            if not waits:
                print("Another backup is being made. This one starts when it is complete.", flush=True)
            waits = True
            time.sleep(1)
    found = upkeep.mend(own)
    if not found.backups or found.backups[-1].started < int(begun):
        raise Failed(f"the backup was made, but cannot be restored: {found.missing}")
    print(f"{found.backups[-1].label}: {gigabytes(found.backups[-1].size)} in {span(time.time() - begun)}")


def show_list(own: Settings) -> None:
    print("\n".join(listing.lines(store.read(own))))


def show_timeline(_: Settings) -> None:
    print(store.highest_timeline())


def check(own: Settings) -> None:
    _require_primary(own)
    found = upkeep.mend(own)
    pgbackrest.run(*upkeep.timeouts(), "check")
    print("WAL reaches the archive.", flush=True)
    if found.backups and found.missing:
        raise Failed(f"a restore would be incomplete: {found.missing}")


def check_restore(own: Settings) -> None:
    """Does what RESTORE=latest does, in a scratch directory."""
    if postgres.current_segment(own):
        check(own)
    begun = time.time()
    try:
        database, replayed = postgres.identifier(own), postgres.sql(own, "SELECT pg_last_wal_replay_lsn() WHERE pg_is_in_recovery()")
    except Failed:  # a node without a database can check the store, too
        database, replayed = 0, ""
    inventory = store.read(own)
    way = plan(inventory)
    if database not in (0, inventory.database):
        raise Failed(OTHER_DATABASE)
    with tempfile.TemporaryDirectory(dir=HOME, prefix="restore-") as directory:
        outcome = Recovery(own, CONF, Path(directory)).run(inventory, way)
        if outcome.missing:
            raise Failed(f"a restore would be incomplete: {outcome.missing}. It reaches {outcome.end}. Type `fluxpgctl backup now`")
        pages = subprocess.run([f"{own.bin}/pg_checksums", "--check", "-D", directory], capture_output=True, text=True)
    blocks = re.search(r"Blocks scanned: +(\d+)", pages.stdout)
    if pages.returncode != 0 or not blocks:
        raise Failed("the newest backup has damaged pages: " + pages.stderr.strip())
    print(f"The newest backup was restored and started in {span(time.time() - begun)}. The checksums of its {blocks[1]} pages are right.")
    print("; ".join(filter(None, (f"RESTORE=latest reaches {outcome.end}", way.left_out, _behind(way, replayed)))) + ".")


def _behind(way: Plan, replayed: str) -> str:
    count = parse_lsn(replayed) // SEGMENT_SIZE - way.segments[-1].number - 1 if replayed else 0
    return f"the store does not have this node's last {count} complete WAL files" if count > 0 else ""
