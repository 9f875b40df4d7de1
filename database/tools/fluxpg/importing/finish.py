"""`fluxpgctl import finish`: proves that this database equals the source, and opens it."""
import contextlib
import select
import sys
import time
from collections.abc import Collection

from ..common import catalog
from ..common.errors import Failed
from ..common.session import Session
from ..common.text import some
from . import clients, following, incomplete, read_only, record, rounds, sequences, views
from .incomplete import Missing
from .node import Node, open_source
from .record import Progress, Record
from .rounds import Rounds

WATCH_FOR_WRITES = 0.5
OPEN_TRANSACTION = 10  # seconds
SHORT_ROUND = 1.0


def _run_until_short(work: Rounds) -> None:
    """What the application writes during one round is left for the next."""
    for _ in range(5):
        began = time.monotonic()
        work.run()
        if time.monotonic() - began < SHORT_ROUND:
            return


def _run_until_enter(work: Rounds) -> None:
    print("The contents are equal, and are kept so. Stop the application now, then press Enter.", flush=True)
    while not select.select([sys.stdin], [], [], SHORT_ROUND)[0]:
        work.run()
    if not sys.stdin.readline():
        raise Failed("--wait cannot read the keyboard: use `docker exec -it`")


def _require_quiet(work: Rounds) -> int:
    """The last look for writes. Returns the number of sequences."""
    began, names = time.monotonic(), work.origin.column(catalog.SEQUENCES)
    copied = sequences.copy(work.pair, names)
    time.sleep(max(began + WATCH_FOR_WRITES - time.monotonic(), 0))
    written = work.written() or [name for name, state in work.pair.answers(work.origin, sequences.questions(names)).items()
                                 if state != copied[name]]
    if written:
        raise Failed(f"the source is still written to ({some(written)}). Stop the application, then run this again")
    return len(names)


def _changes(work: Rounds) -> list[str]:
    refreshed = sorted(work.refreshed - work.view_errors.keys())
    return work.notes + [sentence for sentence, applies in (
        (f"Copied at the finish, because their rows differed: {some(sorted(work.compared.copied))}.", work.compared.copied),
        (f"{work.changed_objects} large objects had changed, and were copied at the finish.", work.changed_objects),
        (f"Computed again at the finish, because they differed from the source's: {some(refreshed)}.", refreshed)) if applies]


def _keep(target: Session, notes: list[str]) -> None:
    incomplete.add(target, notes)
    now = record.progress(target)
    record.set_progress(target, now._replace(notes=now.notes + [note for note in notes if note not in now.notes]))


def _outcome(work: Rounds, sequence_count: int, position: str) -> Progress:
    checked = (f"Equal to the source at the finish: {work.compared.sentence()} at one position of its WAL, {work.objects:,} large objects "
               f"by their checksums, and {sequence_count:,} sequences by their values. {work.by_key:,} rows that changed meanwhile were "
               "copied by their keys. A dump of the source's schema, with owners and rights, equals what was restored here. The source "
               f"had no later write up to {position}. Not compared: the tables of extensions, the passwords and settings of roles, the "
               "settings of the database, and changes that were made to the schema here.")
    return Progress("finished", False, _changes(work) + work.compared.notes() + list(map(Missing, views.notes(work.view_errors)))
                    + clients.notes(work.origin), checked)


def _equalize(work: Rounds, options: Collection[str]) -> Progress:
    ends, waits = "--end-clients" in options, "--wait" in options
    if (writers := work.older_writers(OPEN_TRANSACTION)) and (waits or not ends):
        raise Failed(f"the source is still written to by {some(writers)}, whose transaction does not end. End it, then run this again")
    if not writers and (ends or waits):
        _run_until_short(work)
    if waits:
        _run_until_enter(work)
    with read_only.enforced(work.origin, work.imported.slot) if ends else contextlib.nullcontext():
        if writers := work.older_writers(0):
            raise Failed(f"the source is still written to by {some(writers)}. End it, then run this again")
        work.run()
        if not ends and "--ignore-clients" not in options:
            clients.require_none(work.origin)
        position = work.origin.value(f"SELECT pg_current_wal_lsn() || ', at ' || ({catalog.NOW})")
        return _outcome(work, _require_quiet(work), position)


def finish(node: Node, target: Session, imported: Record, options: Collection[str]) -> None:
    """One transaction opens the database, so after a failure or a failover the source is still followed."""
    following.require_own(node)
    with open_source(node.source(target)) as origin:
        read_only.undo(origin, imported.slot)  # of a finish that was killed
        following.require_slot(origin, imported)
        if "--end-clients" in options:
            clients.require_rights(origin)
        elif not {"--ignore-clients", "--wait"} & set(options):
            clients.require_none(origin)
        with rounds.started(node, origin, target, imported, "--accept-schema" in options) as work:
            try:
                outcome = _equalize(work, options)
            except Failed:
                _keep(target, _changes(work))
                raise
        try:
            following.end(target, outcome)
        except BaseException:
            if "--end-clients" in options:  # the commit may have succeeded
                print(read_only.STAYS, flush=True)
            raise
        print(outcome.checked, *record.progress(target).notes,
              f"The database {imported.database} takes writes now. Connect the application.", sep="\n", flush=True)
        following.clean_up(node, target, imported, origin)


def catch_up(node: Node, target: Session, imported: Record, accepts_schema: bool) -> None:
    """Goes past a change that the subscription cannot apply."""
    following.require_own(node)
    with open_source(node.source(target)) as origin:
        read_only.undo(origin, imported.slot)
        following.require_slot(origin, imported)
        with rounds.started(node, origin, target, imported, accepts_schema) as work:
            while work.older_writers(OPEN_TRANSACTION):
                print("Waiting for a transaction in the source.", flush=True)
            (work.run if accepts_schema else work.catch_up)()
        _keep(target, work.notes)
