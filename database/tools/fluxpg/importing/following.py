"""Keeps the subscription running, and tells how far behind it is. fluxpgd calls this on the primary."""
import contextlib
import re
from pathlib import Path

import psycopg2

from ..common.errors import Failed
from ..common.report import Condition, Report
from ..common.session import Session
from ..contract import LOGS, RESTORED
from . import catalog, publisher, record
from .errors import first_error, megabytes
from .node import Node, conninfo, open_source
from .record import SUBSCRIPTION, Progress, Record

LOG = Path(LOGS, "patroni.out.log")
OWN = f"subname = '{SUBSCRIPTION}'"
RECEIVED = f"SELECT received_lsn::text FROM pg_stat_subscription WHERE {OWN} AND relid IS NULL AND pid IS NOT NULL"
AGAIN = "Type `fluxpgctl import cancel`, and begin again with empty volumes"
CANCELLED = ("the import was cancelled, so this database lacks the source's later writes, and takes none. Begin again with empty volumes, "
             f"or keep it with DROP SUBSCRIPTION {SUBSCRIPTION}")
FOLLOWS = Condition("import-follows", "", "applications cannot write here yet. Stop their writes to the source, then type "
                    "`fluxpgctl import finish` on the primary", "warning")
CHANGED = Condition("import-report", "", "the import has changed something. Read `fluxpgctl import report`, then remove IMPORT_FROM",
                    "warning")


def subscribe(target: Session, imported: Record, origin: str) -> None:
    """In the private server, so that the database never exists without it.

    CREATE SUBSCRIPTION would ask the source for the tables, or leave them out. Here they are those of the copy.
    """
    options = "connect = false, slot_name = %s" + ", run_as_owner = true" * (target.major >= 16)
    target.rows(f"CREATE SUBSCRIPTION {SUBSCRIPTION} CONNECTION %s PUBLICATION {imported.slot} WITH ({options})", origin, imported.slot)
    target.rows(f"INSERT INTO pg_subscription_rel SELECT s.oid, name::regclass, 'r' "
                f"FROM pg_subscription s, ({catalog.LOGGED_TABLES}) t (name)")


def last_error() -> str:
    """Of the process that applies the changes, without the row."""
    with contextlib.suppress(OSError), open(LOG, "rb") as log:
        log.seek(max(LOG.stat().st_size - 200000, 0))
        text = log.read().decode(errors="replace")
        for pid in reversed(re.findall(rf'\[(\d+)\].*apply worker for subscription "{SUBSCRIPTION}" has started', text)[-2:]):
            if found := re.search(rf"\[{pid}\].*ERROR: +(.*)", text):
                return found[1][:300]
    return ""


def require_slot(origin: Session, imported: Record) -> None:
    if origin.value("SELECT wal_status FROM pg_replication_slots WHERE slot_name = %s", imported.slot) in (None, "lost"):
        raise Failed(f"the source has lost the slot {imported.slot}, and with it changes. {AGAIN}")


def require_own(node: Node) -> None:
    if (node.data / RESTORED).exists():
        raise Failed("this database was restored from a backup of an import, so it lacks changes that the source no longer has. "
                     f"Begin again with empty volumes, or keep it with ALTER SUBSCRIPTION {SUBSCRIPTION} SET (slot_name = NONE) and "
                     "DROP SUBSCRIPTION")


def remove_from_source(node: Node, target: Session, imported: Record, origin: Session | None = None) -> None:
    with contextlib.ExitStack() as stack:
        publisher.remove(origin or stack.enter_context(open_source(node.source(target))), imported.slot)
    record.set_progress(target, record.progress(target)._replace(is_removed=True))


def _follow(node: Node, target: Session, imported: Record) -> str:
    require_own(node)
    address = node.source(target)
    with open_source(address) as origin:
        require_slot(origin, imported)
        if target.value(f"SELECT subconninfo FROM pg_subscription WHERE {OWN}") != conninfo(address):
            target.rows(f"ALTER SUBSCRIPTION {SUBSCRIPTION} CONNECTION %s", conninfo(address))
        if not target.value(f"SELECT subenabled FROM pg_subscription WHERE {OWN}"):
            target.rows(f"ALTER SUBSCRIPTION {SUBSCRIPTION} ENABLE")
        if not (received := target.value(RECEIVED)):
            if error := last_error():
                raise Failed(f"its changes cannot be applied: {error}. If its schema has changed, make the same change here")
            return "connecting"
        behind = int(origin.value("SELECT greatest(pg_current_wal_lsn() - %s, 0)", received))
    return f"{megabytes(behind)} behind" if behind >= 1_000_000 else "less than 1 MB behind"


def _close(node: Node, target: Session, imported: Record, now: Progress) -> None:
    if imported.slot and not now.is_removed and not (node.data / RESTORED).exists():
        try:
            remove_from_source(node, target, imported)
        except (Failed, psycopg2.Error) as error:
            raise Failed(f"its slot and publication {imported.slot} are not removed yet, and keep its WAL: "
                         f"{first_error(str(error))}") from None


def look(node: Node, imported: Record) -> Report:
    """What `status` shows. With the figure `over`, there is nothing more to do."""
    with node.session(imported.database) as target:
        if not target.value("SELECT NOT pg_is_in_recovery() AND pg_try_advisory_lock_shared(hashtext(%s))", SUBSCRIPTION):
            return Report(progress=f"finishing the import of {imported.place}")
        now, subscribed = record.progress(target), target.value(f"SELECT true FROM pg_subscription WHERE {OWN}")
        try:
            if subscribed and now.state == "following":
                return Report([FOLLOWS], progress=f"following {imported.place}: {_follow(node, target, imported)}")
            _close(node, target, imported, now)
        except (Failed, psycopg2.Error) as error:
            return Report([Condition("import-fails", "source", f"the import's source {imported.place}: {first_error(str(error))}")])
    if subscribed:
        return Report([Condition("import-fails", "cancelled", CANCELLED)])
    return Report([CHANGED] if imported.notes + now.notes and node.wish.get("import_from") else [], figures={"over": 1})
