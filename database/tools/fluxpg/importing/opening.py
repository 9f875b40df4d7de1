"""`fluxpgctl import open`: takes writes although the source is lost."""
import contextlib

import psycopg2

from ..common.errors import Failed
from ..common.session import Session
from . import catalog, following, record, sequences
from .errors import some
from .node import Node, open_source
from .record import Progress, Record

UNFOLLOWED = (f"SELECT {catalog.NAME} FROM {catalog.RELATIONS} AND relkind IN ('r', 'm') "
              "AND c.oid NOT IN (SELECT srrelid FROM pg_subscription_rel) ORDER BY 1")


def _can_finish(node: Node, target: Session, imported: Record) -> bool:
    with contextlib.suppress(Failed, psycopg2.Error), open_source(node.source(target)) as origin:
        following.require_own(node)
        following.require_slot(origin, imported)
        return not following.stop_text(target)
    return False


def open_without_source(node: Node, target: Session, imported: Record, now: Progress) -> None:
    if now.state == "following" and _can_finish(node, target, imported):
        raise Failed("the source answers, so `fluxpgctl import finish` loses nothing. To do without it, first run "
                     "`fluxpgctl import cancel`")
    target.rows(f"ALTER SUBSCRIPTION {record.SUBSCRIPTION} DISABLE")
    following.await_stop(None, target, imported)
    count = sequences.raise_all(target)
    moment = target.note(record.ARRIVED_ROLE).get("until") or imported.moment
    old = target.column(UNFOLLOWED) + ["the large objects"] * target.value("SELECT EXISTS (SELECT FROM pg_largeobject_metadata)")
    said = (f"Opened without the source, and not compared with it. The database has all of its commits up to {moment or 'the copy'}, "
            "and may lack later ones. Changes of its schema since the copy are missing.")
    notes = [f"{count} sequences were raised well past their columns' highest values, because the source may have used more numbers."]
    notes += [f"These are as they were at the copy{imported.moment and f', at {imported.moment}'}: {some(old)}."] * bool(old)
    following.end(target, Progress("opened", now.is_removed, notes, said))
    print(said, *notes, f"The database {imported.database} takes writes now. Connect the application.", sep="\n", flush=True)
    with contextlib.suppress(Failed, psycopg2.Error):
        following.clean_up(node, target, imported)
        return
    print("If the source comes back, keep the application away from it. While IMPORT_FROM is set, its slot is then removed.")
