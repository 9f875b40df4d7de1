"""`fluxpgctl import open`: takes writes although the source is lost."""
import contextlib

import psycopg2

from ..common import catalog
from ..common.errors import Failed
from ..common.session import Session
from . import arrival, following, incomplete, record, sequences
from .incomplete import Missing
from .node import Node, open_source
from .record import Progress, Record

NEVER_SENT = f"""{catalog.VIEWS} UNION SELECT unnest(extconfig)::regclass::text FROM pg_extension
UNION SELECT 'the large objects' ORDER BY 1"""


def _can_finish(node: Node, target: Session, imported: Record) -> bool:
    with contextlib.suppress(Failed, psycopg2.Error), open_source(node.source(target)) as origin:
        following.require_own(node)
        following.require_slot(origin, imported)
        return not following.stop_text(target)
    return False


def _raise_sequences(target: Session, imported: Record) -> list[str]:
    """Returns the notes."""
    raised, note = sequences.raise_all(target), target.note(record.SEQUENCES_ROLE)
    moment, unread = note.get("read_at") or imported.moment, note.get("unread", [])
    blind = [name for name, has_column in raised.items() if not has_column]
    cycling = [name for name in target.column(catalog.SEQUENCES) if name not in raised]
    return [sentence for sentence, applies in (
        (f"{len(raised)} sequences were raised past the values that the source had at {moment}, and past those in their columns of "
         "numbers. The source may have used more numbers since then, so each skips some.", raised),
        (f"The source's values of these sequences could not be read then, so older ones were used: {', '.join(unread)}.", unread),
        (f"No column of numbers shows how far these sequences had come, so compare them with your rows: {', '.join(blind)}.", blind),
        (f"These sequences cycle, so they were not raised: {', '.join(cycling)}.", cycling)) if applies]


def open_without_source(node: Node, target: Session, imported: Record, now: Progress) -> None:
    if now.state == "following" and _can_finish(node, target, imported):
        raise Failed("the source answers, so `fluxpgctl import finish` loses nothing. To do without it, first run "
                     "`fluxpgctl import cancel`")
    target.rows(f"ALTER SUBSCRIPTION {record.SUBSCRIPTION} DISABLE")
    following.await_stop(None, target, imported)
    claim, *notes = arrival.claims(arrival.read(target), imported)
    said = f"Opened without the source, and not compared with it. {claim}"
    notes.append("Replication does not carry these, so they may be as old as the copy: the schema with all values that ALTER TABLE has "
                 f"rewritten, the roles, {', '.join(target.column(NEVER_SENT))}.")
    notes += _raise_sequences(target, imported)
    with target.transaction():
        incomplete.add(target, [Missing(said)])
        following.end(target, Progress("opened", now.is_removed, list(map(Missing, notes)), said))
    print(said, *notes, f"The database {imported.database} takes writes now. Connect the application.", sep="\n", flush=True)
    with contextlib.suppress(Failed, psycopg2.Error):
        following.clean_up(node, target, imported)
        return
    print("If the source comes back, keep the application away from it. While IMPORT_FROM is set, its slot is then removed.")
