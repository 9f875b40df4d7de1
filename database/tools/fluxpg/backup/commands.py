"""The commands for people: now, list, check, activate and take-over."""
import os
import sys
import time

from ..common import host, majors
from ..common.text import amount, span, utc
from ..common.wal import SEGMENT_SIZE, parse_lsn
from ..contract import PRIORITY_OF_CLIENTS
from . import (activation, claim, drops, eras, listing, notes, origin, ownership, pgbackrest, postgres, reporting, repository, restore_test,
               upkeep, writer)
from .claim import Role, Watch
from .errors import OTHER_CHANGES, BadBackup, Busy, Failed, NotWriter
from .plan import Plan
from .settings import SOURCE, Settings

NOT_READ = "The files were not read back: `fluxpgctl backup check --restore` does that."


def _remark(text: str) -> None:
    """Scripts read the standard output."""
    print(text, file=sys.stderr, flush=True)


def _require_primary(own: Settings) -> None:
    if not postgres.current_segment(own):
        told = reporting.last_told(own)
        raise Failed("The primary makes the backups. Run this there" + (f": {told.node}" if told else ""))


def _require_writer(own: Settings) -> None:
    _require_primary(own)
    if writer.role() == Role.WAITS:
        print("Waiting to learn whether the cluster that wrote to the repository before still lives.", flush=True)
        host.wait_until(lambda: writer.role() != Role.WAITS, 2 * claim.GONE, pause=2)
    writer.require()


def now(own: Settings, kind: str) -> None:
    _require_writer(own)
    waits = mended = False
    os.nice(PRIORITY_OF_CLIENTS)
    while True:
        begun = time.time()
        try:
            if not mended and upkeep.mend(own).collides:
                raise Failed(OTHER_CHANGES)
            mended = True
            upkeep.back_up(own, kind)
            break
        except NotWriter:
            raise
        except Busy:
            if not waits:
                print("Another backup is being made. This one starts when it is complete.", flush=True)
            waits = True
            time.sleep(1)
    found = upkeep.mend(own)
    if not found.backups or found.backups[-1].started < int(begun):
        raise Failed(f"the backup was made, but cannot be restored: {found.missing}")
    print(f"{found.backups[-1].label}: {amount(found.backups[-1].size)} in {span(time.time() - begun)}", flush=True)
    if found.backups[-1].damaged_pages:
        _remark("The backup has damaged pages. When the nodes have repaired them, run `fluxpgctl backup now full`.")
    if found.missing:
        _remark(f"A restore would not reach the present state: {found.missing}.")
    _remark(f"The repository lists the backup and its WAL. {NOT_READ}")


def show_list(_: Settings, conf: str, of_drops: bool) -> None:
    known = writer.read_eras(conf)
    stanzas = {name: repository.read(pgbackrest.Stanza(conf, name)) for name in eras.periods(known)}
    ends = [backup.stopped for inventory in stanzas.values() for backup in inventory.backups]
    since = min(ends, default=time.time())
    lines = drops.lines(drops.read(conf, since)) if of_drops else listing.of_repository(known, stanzas, majors.carried())
    print("\n".join(lines), flush=True)
    if ends and not of_drops:
        _remark(f"This follows from the names of the repository's files, up to its last WAL file. {NOT_READ}")


def activate(own: Settings) -> None:
    _require_primary(own)
    if "off" not in notes.read(postgres.live(own)):
        print("No restore keeps subscriptions, scheduled jobs or alerts off here, so nothing was changed.")
    elif left := activation.turn_on(postgres.live(own)):
        print(f"Subscriptions, scheduled jobs and alerts are on again, except {left} that the restore had turned off. Those were "
              "dropped, have no replication slot, or are in a database that takes no connections.")
    else:
        print("Subscriptions, scheduled jobs and alerts are on again, as they were before the restore.")


def take_over(own: Settings) -> None:
    _require_primary(own)
    watch = Watch()
    if not writer.is_owner(writer.read_claim()):
        ownership.require_own_timelines(own)
        print(f"Making sure that the repository's writer is gone. That takes {claim.GONE} s.", flush=True)
    while not writer.is_owner(writer.read_claim()):
        if (watch := writer.look(watch)).seen:
            if writer.is_owner(writer.read_claim()):  # this node's service has just taken the repository
                break
            raise Failed("another cluster still writes to the repository. Stop it first, or set another BACKUP_PATH here")
        if watch.silence >= claim.GONE:
            ownership.take(own, watch, may_return=False)
        time.sleep(ownership.WHILE_WAITING)
    if (found := writer.read_claim()) and found.returns_to and found.cluster == origin.cluster():
        writer.write_claim(found._replace(returns_to=""))
    while writer.role() != Role.WRITES and writer.is_owner(writer.read_claim()):  # until the service has seen it, too
        time.sleep(1)
    writer.require()
    print("This cluster writes to the repository.")
    activate(own)


def show_timeline(_: Settings) -> None:
    print(repository.highest_timeline(pgbackrest.own_stanza()))


def check(own: Settings) -> None:
    _require_writer(own)
    found = upkeep.mend(own)
    pgbackrest.run(pgbackrest.own_stanza(), *upkeep.timeouts(), "check")
    print("WAL reaches the archive.", flush=True)
    if found.backups and found.missing:
        raise Failed(f"a restore would be incomplete: {found.missing}")
    if not found.backups:
        _remark("There is no backup yet, so nothing can be restored: `fluxpgctl backup now` makes one.")


def reach_repository(own: Settings, conf: str) -> None:
    """For `fluxpgctl doctor`. It needs no database and writes nothing, but shows a wrong address, login or key."""
    if own.restore_problem:
        raise Failed(own.restore_problem)
    for each in {conf, SOURCE if own.restore else conf}:
        repository.databases(each)


def check_restore(own: Settings) -> None:
    """Does what RESTORE=latest does, in a scratch directory."""
    if postgres.current_segment(own) and writer.role() == Role.WRITES:
        check(own)
    begun = time.time()
    try:
        replayed = postgres.sql(own, "SELECT pg_last_wal_replay_lsn() WHERE pg_is_in_recovery()")
    except Failed:
        replayed = ""
    try:
        outcome, pages = restore_test.try_restore(own, lambda: None, lambda error: _remark(f"Waiting, because {error}"))
    except BadBackup as error:
        restore_test.record(own, error)
        raise
    restore_test.record(own, None)
    print(f"The backup of {utc(outcome.way.backup.stopped)} was restored and started in {span(time.time() - begun)}. "
          f"The checksums of its {pages} pages are right. Its rows were not compared with the live database.")
    print("; ".join(filter(None, (f"RESTORE=latest reaches {outcome.end}", outcome.way.left_out, _behind(outcome.way, replayed)))) + ".")


def _behind(way: Plan, replayed: str) -> str:
    count = parse_lsn(replayed) // SEGMENT_SIZE - way.segments[-1].number - 1 if replayed else 0
    return f"the repository does not have this node's last {count} complete WAL files" if count > 0 else ""
