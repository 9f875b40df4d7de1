"""Logical replication does not carry sequences."""
from collections.abc import Sequence

import psycopg2
import psycopg2.errors

from ..common import catalog
from ..common.session import Session
from .tables import LOCKS_AT_ONCE, Pair, Question

LEAST_GAP = 10_000  # steps, and a tenth of those that were taken
OWNER = "FROM pg_depend WHERE (classid, objid, refclassid) = ('pg_class'::regclass, c.oid, 'pg_class'::regclass) AND refobjsubid > 0"
DESCRIBED = f"""
SELECT {catalog.NAME}, seqstart, seqincrement, seqmin, seqmax, ARRAY(
  SELECT format('SELECT pg_catalog.%s(%I)::numeric FROM %s', CASE WHEN seqincrement > 0 THEN 'max' ELSE 'min' END, attname, r.oid::regclass)
  FROM (SELECT refobjid, refobjsubid {OWNER} UNION SELECT adrelid, adnum FROM pg_depend JOIN pg_attrdef a ON a.oid = objid
        WHERE (classid, refclassid, refobjid) = ('pg_attrdef'::regclass, 'pg_class'::regclass, c.oid)) used (id, number)
  JOIN pg_attribute ON (attrelid, attnum) = (id, number) JOIN pg_class r ON r.oid = id JOIN pg_type t ON t.oid = atttypid
  WHERE r.relkind IN ('r', 'p') AND coalesce(nullif(typbasetype, 0), t.oid) = ANY('{{int2,int4,int8,numeric}}'::regtype[]))
FROM pg_sequence, {catalog.RELATIONS} AND c.oid = seqrelid AND NOT seqcycle ORDER BY 1"""


def questions(names: Sequence[str]) -> list[Question]:
    return [Question(name, 1, f"SELECT ARRAY[last_value::text, is_called::text] FROM {name}") for name in names]


def copy(pair: Pair, names: Sequence[str]) -> dict[str, str]:
    """Returns the source's states."""
    theirs, ours = pair.both(questions(names))
    moved = [name for name in names if theirs[name] != ours[name]]
    for start in range(0, len(moved), LOCKS_AT_ONCE):
        batch = moved[start:start + LOCKS_AT_ONCE]
        pair.target.rows("SELECT setval(name, (state::text[])[1]::bigint, (state::text[])[2]::bool) "
                         "FROM unnest(%s::text[], %s::text[]) given (name, state)", batch, [theirs[name] for name in batch])
    return theirs


def copy_readable(pair: Pair, names: Sequence[str]) -> list[str]:
    """Returns those that it has copied. A sequence may be locked, just dropped, or beyond the limit that it has here."""
    try:
        copy(pair, names)
    except psycopg2.DatabaseError as error:
        if pair.origin.connection.closed or pair.target.connection.closed:
            raise
        if len(names) == 1 or isinstance(error, psycopg2.errors.LockNotAvailable):
            return []
        return copy_readable(pair, names[:len(names) // 2]) + copy_readable(pair, names[len(names) // 2:])
    return list(names)


def raised(values: Sequence[int], start: int, step: int, lowest: int, highest: int) -> int:
    """Well past all of `values`, but by no more than a tenth of the room that is left."""
    reached, limit = (max(values), highest) if step > 0 else (min(values), lowest)
    taken = max(-((start - reached) // step), 0)
    steps = taken + min(LEAST_GAP + taken // 10, max((limit - reached) // step // 10, 0))
    return min(max(start + steps * step, lowest), highest)


def raise_all(target: Session) -> dict[str, bool]:
    """The source may have handed out numbers that never arrived. Returns for each sequence whether a column of numbers was read."""
    found = target.rows(DESCRIBED)
    for name, start, step, lowest, highest, queries in found:
        values = [target.value(query) for query in (f"SELECT last_value FROM {name}", *queries)]
        reached = [int(value) for value in values if value is not None and lowest <= value <= highest]
        target.rows("SELECT setval(%s, %s)", name, raised(reached or [start], start, step, lowest, highest))
    return {name: bool(queries) for name, *_, queries in found}
