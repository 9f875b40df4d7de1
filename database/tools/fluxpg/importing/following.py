"""Keeps the subscription running, and tells how far behind it is. fluxpgd calls this on the primary."""
import contextlib
import json
import re
import subprocess
import sys
import time
from pathlib import Path

import psycopg2

from ..common import catalog, host
from ..common.errors import Failed
from ..common.report import Condition, Report
from ..common.session import Session
from ..common.text import some
from ..contract import LOGS, POSTGRES_RUN, RESTORED
from . import arrival, incomplete, leftovers, lookups, publisher, read_only, record
from .errors import ANEW, first_error, may_pass, megabytes
from .node import Node, conninfo, open_source
from .record import SUBSCRIPTION, Progress, Record

LOG = Path(LOGS, "postgres.out.log")
OWN = f"subname = '{SUBSCRIPTION}'"
RECEIVED = f"SELECT received_lsn::text FROM pg_stat_subscription WHERE {OWN} AND relid IS NULL AND pid IS NOT NULL"
APPLIED = f"SELECT pg_replication_origin_progress('pg_' || oid, false)::text FROM pg_subscription WHERE {OWN}"
STUMBLED = Path(POSTGRES_RUN, "import-stumbled")  # the position at which the subscription was last enabled
STOPPED = Path(POSTGRES_RUN, "import-stopped")  # why catching up has failed, and this database's schema at that time
WARNED = Path(POSTGRES_RUN, "import-warned")  # the last answer, while nothing is left but an acknowledgement
LONGEST_WAIT = 30  # seconds for which such an answer is held back
CONNECTS_WITHIN = 15  # seconds
AGAIN = f"Run `fluxpgctl import cancel`, and begin again with {ANEW}. If the source is lost, run `fluxpgctl import open`"
KEEP = f"Begin again with {ANEW}, or keep it with `fluxpgctl import open`"
CANCELLED = f"the import was cancelled, so this database lacks the source's later writes, and takes none. {KEEP}"
FOLLOWS = Condition("import-follows", "", "applications cannot write here yet. Stop their writes to the source, then run "
                    "`fluxpgctl import finish` on the primary", "warning")
CHANGED = Condition("import-report", "", "the import has changed something. Read `fluxpgctl import report`, then remove IMPORT_FROM",
                    "warning")


def subscribe(target: Session, imported: Record, origin: str) -> None:
    """In the private server, so that the database never exists without it.

    CREATE SUBSCRIPTION would ask the source for the tables, or leave them out. Here they are those of the copy.
    """
    # Since PostgreSQL 18, the default applies large transactions in parallel workers, whose errors last_error() would not find.
    options = "connect = false, streaming = off, slot_name = %s" + ", run_as_owner = true" * (target.major >= 16)
    target.rows(f"CREATE SUBSCRIPTION {SUBSCRIPTION} CONNECTION %s PUBLICATION {imported.slot} WITH ({options})", origin, imported.slot)
    add_tables(target, target.column(catalog.LOGGED_TABLES))


def add_tables(target: Session, names: list[str]) -> None:
    target.rows("INSERT INTO pg_subscription_rel SELECT s.oid, to_regclass(name), 'r' FROM pg_subscription s, unnest(%s::text[]) name "
                f"WHERE {OWN} AND to_regclass(name) NOT IN (SELECT srrelid FROM pg_subscription_rel)", names)


def last_error() -> str:
    """Of the process that applies the changes, without the row."""
    with contextlib.suppress(OSError), open(LOG, "rb") as log:
        log.seek(max(LOG.stat().st_size - 200000, 0))
        text = log.read().decode(errors="replace")
        for pid in reversed(re.findall(rf'\[(\d+)\].*apply worker for subscription "{SUBSCRIPTION}" has started', text)[-2:]):
            if found := re.search(rf"\[{pid}\].*ERROR: +(.*)", text):
                return found[1][:300]
    return ""


def _lasting_error() -> str:
    return "" if may_pass(error := last_error()) else error


def require_slot(origin: Session, imported: Record) -> None:
    if origin.value("SELECT wal_status FROM pg_replication_slots WHERE slot_name = %s", imported.slot) in (None, "lost"):
        raise Failed(f"the source has lost the slot {imported.slot}, and with it changes. Its max_slot_wal_keep_size, a failover "
                     f"there, or a Patroni without ignore_slots can cause that. {AGAIN}")


def require_own(node: Node) -> None:
    if (node.data / RESTORED).exists():
        raise Failed("this database was restored from a backup of an import, so it lacks changes that the source no longer has. "
                     + KEEP)


def await_stop(origin: Session | None, target: Session, imported: Record) -> None:
    """Of the disabled subscription's processes."""
    target.rows(f"SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_subscription WHERE {OWN} AND pid IS NOT NULL")
    for attempt in range(1000):
        sender = origin and origin.value("SELECT active_pid FROM pg_replication_slots WHERE slot_name = %s", imported.slot)
        if not sender and not target.value(f"SELECT pid FROM pg_stat_subscription WHERE {OWN}"):
            return
        if origin and sender and attempt % 100 == 99:
            origin.attempt(f"SELECT pg_terminate_backend({sender})")
        time.sleep(0.01)
    raise Failed(f"another process still reads the slot {imported.slot} in the source: end it")


def unsubscribe(target: Session) -> None:
    target.rows(f"ALTER SUBSCRIPTION {SUBSCRIPTION} DISABLE; ALTER SUBSCRIPTION {SUBSCRIPTION} SET (slot_name = NONE)")


def end(target: Session, outcome: Progress) -> None:
    """From this commit on, the database takes writes."""
    with target.transaction():
        unsubscribe(target)
        target.rows(f"DROP SUBSCRIPTION {SUBSCRIPTION}; DROP ROLE IF EXISTS {', '.join(record.WHILE_FOLLOWING)}; "
                    "SET LOCAL synchronous_commit = on")
        incomplete.add(target, outcome.notes)
        record.set_progress(target, outcome._replace(notes=record.progress(target).notes + outcome.notes))


def clean_up(node: Node, target: Session, imported: Record, origin: Session | None = None) -> None:
    lookups.drop(target)
    if not record.progress(target).is_removed and not (node.data / RESTORED).exists():  # that slot is another cluster's
        with contextlib.ExitStack() as stack:
            remove = publisher.remove if record.progress(target).state == "finished" else leftovers.remove  # then it stays read-only
            remove(origin or stack.enter_context(open_source(node.source(target))), imported.slot)
        record.set_progress(target, record.progress(target)._replace(is_removed=True))


def stop(target: Session, error: str) -> None:
    """After catching up has failed. It is not tried again until the schema here changes, or a person says so."""
    if not may_pass(error):
        STOPPED.write_text(json.dumps([_lasting_error() or error, target.value(target.value(catalog.SCHEMA_VERSION))]))


def stop_text(target: Session) -> str:
    with contextlib.suppress(OSError, ValueError):
        text, version = json.loads(STOPPED.read_text())
        if version == target.value(target.value(catalog.SCHEMA_VERSION)):
            return str(text)
    return ""


def resume(target: Session) -> None:
    STOPPED.unlink(missing_ok=True)
    if target.major >= 15:  # otherwise it would have the source decode the same change again and again
        target.rows(f"ALTER SUBSCRIPTION {SUBSCRIPTION} SET (disable_on_error = true)")
    target.rows(f"ALTER SUBSCRIPTION {SUBSCRIPTION} ENABLE")


def has_resumed(target: Session) -> bool:
    """Waits until the source has sent something."""
    return host.wait_until(lambda: target.value(RECEIVED), CONNECTS_WITHIN, pause=0.1)


def _get_going(target: Session) -> None:
    """An error disables the subscription. After the second one at the same position, the rows are copied by their keys."""
    if text := stop_text(target):
        raise Failed(f"its changes cannot be applied: {text}. If its schema has changed, run `fluxpgctl import retry --accept-schema` "
                     "on the primary. Otherwise remove the cause, and leave out that option")
    position = str(target.value(APPLIED))
    if STUMBLED.exists() and STUMBLED.read_text() == position and _lasting_error():
        STUMBLED.unlink()
        subprocess.Popen([sys.argv[0], "retry"], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
                         start_new_session=True)
    else:
        STUMBLED.write_text(position)
        resume(target)


def _follow(node: Node, target: Session, imported: Record, conditions: list[Condition]) -> str:
    """Returns the progress. What it adds to `conditions` also holds if it fails."""
    require_own(node)
    address = node.source(target)
    with open_source(address) as origin:
        read_only.undo(origin, imported.slot)  # no finish runs, so one was killed
        require_slot(origin, imported)
        for table in publisher.release_keyless(origin, imported.slot):
            target.rows("DELETE FROM pg_subscription_rel WHERE srrelid = to_regclass(%s)", table)
        if target.value(f"SELECT subconninfo FROM pg_subscription WHERE {OWN}") != conninfo(address):
            target.rows(f"ALTER SUBSCRIPTION {SUBSCRIPTION} CONNECTION %s", conninfo(address))
        origin.configure({"lock_timeout": "1s"})  # a migration may hold a sequence for long
        received = target.value(RECEIVED)
        if gaps := arrival.watch(origin, target, imported, received):
            text = arrival.warning(gaps, arrival.complete_until(arrival.read(target), imported))
            conditions.append(Condition("import-follows", "tables", text, "warning"))
        if not target.value(f"SELECT subenabled FROM pg_subscription WHERE {OWN}"):
            _get_going(target)
            return "connecting"
        if not received:
            if error := last_error():
                raise Failed(f"its changes do not arrive: {error}")
            return "connecting"
        behind = int(origin.value("SELECT greatest(pg_current_wal_lsn() - %s, 0)", received))
    lag = f"{megabytes(behind)} behind" if behind >= 1_000_000 else "less than 1 MB behind"
    return f"{lag}, except for {some(list(gaps))}" if gaps else lag


def _close(node: Node, target: Session, imported: Record, now: Progress) -> bool:
    """False while a lost source may still come back with our slot."""
    try:
        if imported.slot:
            clean_up(node, target, imported)
    except (Failed, psycopg2.Error) as error:
        if now.state == "opened":
            return not node.variables.get("import_from")
        raise Failed(f"its slot and publication {imported.slot} are not removed yet, and keep its WAL: {first_error(str(error))}") from None
    return True


def _warnings(node: Node, session: Session, imported: Record) -> list[Condition]:
    """Of an import that has ended."""
    is_changed = bool(imported.notes + record.progress(session).notes and node.variables.get("import_from"))
    return incomplete.conditions(session, imported) + [CHANGED] * is_changed


def _look_after_the_end(node: Node, session: Session, imported: Record) -> Report:
    """fluxpgd asks every few seconds, perhaps for months. Waiting for the acknowledgement here is cheaper than being started again."""
    def answer() -> str:
        return json.dumps([session.value("SELECT pg_postmaster_start_time()::text"), _warnings(node, session, imported)])

    last = WARNED.read_text() if WARNED.exists() and time.time() - WARNED.stat().st_mtime < LONGEST_WAIT / 3 else ""
    host.wait_until(lambda: not incomplete.unread(session, imported) or answer() != last, LONGEST_WAIT, pause=1)
    with contextlib.suppress(OSError):
        WARNED.write_text(answer())
    is_over = not incomplete.unread(session, imported)
    return Report(_warnings(node, session, imported), figures={"over": 1} if is_over else {})


def look(node: Node, imported: Record) -> Report:
    """What `status` shows. With the figure `over`, there is nothing more to do."""
    with node.session("postgres") as session:  # the imported database may have been renamed or dropped since
        now = record.progress(session)
        if not imported.slot or (now.is_removed and now.state != "cancelled"):
            return _look_after_the_end(node, session, imported)
    with node.session(imported.database) as target:
        conditions = incomplete.conditions(target, imported)
        if not target.value("SELECT NOT pg_is_in_recovery() AND pg_try_advisory_lock_shared(hashtext(%s))", SUBSCRIPTION):
            return Report(conditions, progress=f"comparing with {imported.place}, and copying what differs")
        now, subscribed = record.progress(target), target.value(f"SELECT true FROM pg_subscription WHERE {OWN}")
        try:
            if subscribed and now.state == "following":
                progress = _follow(node, target, imported, conditions)
                return Report([*conditions, FOLLOWS], progress=f"replicating from {imported.place}: {progress}")
            is_over = _close(node, target, imported, now)
        except (Failed, psycopg2.Error) as error:
            text = first_error(str(error), 600).removeprefix(imported.place + " cannot be read: ")
            return Report([*conditions, Condition("import-fails", "source", f"the import's source {imported.place}: {text}")])
        if subscribed:
            return Report([*conditions, Condition("import-fails", "cancelled", CANCELLED)])
        if not is_over:
            return Report(_warnings(node, target, imported))
    with node.session("postgres") as session:
        return _look_after_the_end(node, session, imported)
