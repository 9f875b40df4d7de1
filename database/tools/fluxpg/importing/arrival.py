"""For the day on which the source is lost: up to when its commits are here, and which tables lack some.

A position of the WAL proves nothing about a table that is not published, or whose rows an ALTER TABLE has rewritten. So each moment is
noted together with those tables, and counts once replication has passed its position.
"""
from collections.abc import Sequence
from typing import Any, NamedTuple

from ..common import catalog, fields
from ..common.session import Session
from ..common.text import some
from . import old_records, record, sequences
from .record import Record
from .tables import Pair

SEQUENCES_AT_ONCE = 400  # in each look, which must stay short
# The version changes with a table's name, its columns and its place in the publication, but not with TRUNCATE or VACUUM FULL.
TABLES = f"""
SELECT name, concat_ws(' ', id, (SELECT xmin FROM pg_type WHERE oid = reltype), r.oid, r.xmin, p.xmin,
                       (SELECT sum(xmin::text::bigint) FROM pg_attribute WHERE attrelid = id)),
  p.oid IS NOT NULL AND pubinsert AND pubupdate AND pubdelete AND pubtruncate, relpersistence = 'u'
FROM (SELECT {catalog.NAME}, c.oid, reltype, relpersistence FROM {catalog.RELATIONS} AND relkind = 'r') found (name, id)
LEFT JOIN (pg_publication_rel r JOIN pg_publication p ON p.oid = prpubid AND pubname = %s) ON prrelid = id"""
SUBSCRIBED = f"SELECT {catalog.NAME} FROM {catalog.RELATIONS} AND c.oid IN (SELECT srrelid FROM pg_subscription_rel)"
# An asynchronous commit may lie beyond the flushed position. But on a new page, the position to insert is past the page's header,
# where replication would not arrive before the next write.
POSITION = """SELECT CASE WHEN inserted - flushed <= 40 AND mod(flushed - '0/0', 8192) = 0 THEN flushed ELSE inserted END::text
FROM pg_current_wal_flush_lsn() flushed, pg_current_wal_insert_lsn() inserted"""


class Arrived(NamedTuple):
    """The note of record.ARRIVED_ROLE. Times are the source's."""
    until: str | None = None  # all tables have all commits up to then
    others_until: str | None = None  # all but `lacking` have
    lacking: Sequence[str] = ()
    moment: str = ""  # the next candidate, with its position and the tables that lacked something
    position: str = ""
    gaps: Sequence[str] = ()
    last_seen: Sequence[str] = ()  # the gaps of the last look


def read(target: Session) -> Arrived:
    return fields.known(Arrived, old_records.arrived(target.note(record.ARRIVED_ROLE)))


def versions(origin: Session, slot: str) -> dict[str, str]:
    return origin.pairs(TABLES, slot)


def set_equal(target: Session, imported: Record, now: dict[str, str]) -> None:
    """After all tables were made equal to a snapshot that has these versions."""
    changed = {name: now.get(name, "") for name in now.keys() | imported.tables.keys() if now.get(name) != imported.tables.get(name)}
    target.set_note(record.TABLES_ROLE, changed)


def find_gaps(theirs: Sequence[tuple[Any, ...]], subscribed: set[str], equal: dict[str, str]) -> dict[str, str]:
    """The tables whose changes do not all arrive, with the reasons."""
    gaps = dict.fromkeys((subscribed | equal.keys()) - {row[0] for row in theirs}, "dropped or renamed")
    for name, version, is_published, is_unlogged in theirs:
        if is_unlogged:
            gaps[name] = "unlogged"
        elif not is_published or name not in subscribed:
            gaps[name] = "not replicated" if name in equal or name in subscribed else "new"
        elif equal.get(name) != version:
            gaps[name] = "altered"
    return dict(sorted(gaps.items()))


def advanced(known: Arrived, has_passed: bool, moment: str, position: str, gaps: Sequence[str]) -> Arrived:
    """`has_passed` says whether replication has passed the known position."""
    if known.position and not has_passed:
        return known._replace(last_seen=gaps)
    if known.position:
        known = known._replace(until=known.until if known.gaps else known.moment, others_until=known.moment, lacking=known.gaps)
    return known._replace(moment=moment, position=position, gaps=gaps, last_seen=gaps)


def watch(origin: Session, target: Session, imported: Record, received: str | None) -> dict[str, str]:
    """Returns the gaps. `received` is None while the subscription does not run."""
    moment, position = origin.value(catalog.NOW), origin.value(POSITION)
    equal = {name: version for name, version in {**imported.tables, **target.note(record.TABLES_ROLE)}.items() if version}
    theirs = origin.rows(TABLES, imported.slot)
    subscribed = set(target.column(SUBSCRIBED))
    gaps = find_gaps(theirs, subscribed, old_records.versions(equal, theirs, subscribed))
    known = read(target)
    has_passed = bool(received and known.position and target.value("SELECT %s::pg_lsn >= %s", received, known.position))
    # The sequences are read after the moment, so they are at least as far as any row that was committed before it.
    _note_sequences(Pair(origin, target), moment)
    target.set_note(record.ARRIVED_ROLE, advanced(known, has_passed, moment, position, list(gaps))._asdict())
    return gaps


def _note_sequences(pair: Pair, moment: str) -> None:
    """The sequences here take the source's values, so these are as durable as the rows. Many of them take several looks."""
    note, ours = pair.target.note(record.SEQUENCES_ROLE), pair.target.column(catalog.SEQUENCES)
    start, theirs = note.get("next", 0), set(pair.origin.column(catalog.SEQUENCES))
    batch = ours[start:start + SEQUENCES_AT_ONCE]
    copied = sequences.copy_readable(pair, [name for name in batch if name in theirs])
    note["unread"] = sorted({*note.get("unread", ()), *batch}.intersection(ours) - set(copied))
    note["began"] = note["began"] if start else moment
    note["next"] = start + SEQUENCES_AT_ONCE if ours[start + SEQUENCES_AT_ONCE:] else 0
    if not note["next"]:
        note["read_at"] = note["began"]
    pair.target.set_note(record.SEQUENCES_ROLE, note)


def warning(gaps: dict[str, str], until: str) -> str:
    return (f"changes of these tables do not arrive: {some([f'{name} ({reason})' for name, reason in gaps.items()])}. "
            f"`fluxpgctl import finish` copies them. If the source is lost before that, this database is complete only up to {until}")


def complete_until(known: Arrived, imported: Record) -> str:
    return known.until or imported.moment


def claims(known: Arrived, imported: Record) -> list[str]:
    """The first sentence is about all tables. The others name the tables that have stopped its time, without shortening the list."""
    rewritten = f", except for {', '.join(imported.rewritten)}" if imported.rewritten and not known.until else ""
    said = [f"Its tables have all of the source's commits up to {complete_until(known, imported)}{rewritten}, and may lack later ones."]
    if names := sorted({*known.lacking, *known.last_seen}):
        said.append(f"Later changes of these tables did not arrive: {', '.join(names)}.")
    if names and known.others_until and known.others_until != known.until:
        said[-1] += f" The other tables have all commits up to {known.others_until}."
    return said
