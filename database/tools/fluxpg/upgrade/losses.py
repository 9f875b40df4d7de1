"""What the database has, and an upgrade does not carry over."""
from collections.abc import Iterator

from ..common.session import Session
from ..common.text import quoted, some
from . import indexes
from .servers import Server

# An unlogged sequence starts again, too.
UNLOGGED = """SELECT oid::regclass::text FROM pg_class WHERE relpersistence = 'u' AND relkind IN ('r', 'S') AND pg_relation_size(oid) > 0
ORDER BY 1"""
# A new major stems and folds some words in another way, so a query no longer finds what the old one has stored for them.
SEARCHED = """
WITH RECURSIVE searched (id) AS (SELECT unnest('{tsvector, tsquery}'::regtype[])::oid
  UNION SELECT oid FROM pg_type JOIN searched ON id = greatest(typelem, typbasetype))
SELECT format('%s.%I', attrelid::regclass, attname) FROM pg_attribute JOIN pg_class c ON c.oid = attrelid JOIN searched ON id = atttypid
WHERE relkind IN ('r', 'm') ORDER BY 1"""
GENERATED = """SELECT format('%s.%I', attrelid::regclass, attname), adbin::text FROM pg_attribute JOIN pg_class c ON c.oid = attrelid
JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum) WHERE attgenerated = 's' AND relkind = 'r' AND relpersistence = 'p' ORDER BY 1"""
ORIGINS = "SELECT roname FROM pg_replication_origin WHERE roname !~ '^pg_[0-9_]+$' ORDER BY 1"
SLOTS = """SELECT slot_name FROM pg_replication_slots WHERE slot_type = 'physical' AND NOT temporary
AND slot_name <> ALL (SELECT translate(lower(unnest(%s::text[])), '-.', '__')) ORDER BY 1"""


def _generated(session: Session) -> list[str]:
    """The stored columns whose expression may give another value in a new major."""
    columns = session.rows(GENERATED)
    if not columns:
        return []
    known = indexes.Known(session)
    return [name for name, tree in columns if known.other_functions(tree) or not known.has_types_and_nodes(tree)]


def of(primary: Server, nodes: list[str]) -> Iterator[str]:
    for database, session in primary.databases():
        if names := session.column(UNLOGGED):
            yield f"the contents of these unlogged tables and sequences in the database {quoted(database)}: {some(names)}"
        if searched := session.column(SEARCHED):
            yield ("matches for some words, until you compute these tsvector and tsquery columns in the database "
                   f"{quoted(database)} again: {some(searched)}")
        if names := [name for name in _generated(session) if name not in searched]:
            yield ("matches for values that the new version may compute differently, until you compute these generated columns in the "
                   f"database {quoted(database)} again: {some(names)}")
    with primary.session() as session:
        if names := session.column(ORIGINS):
            yield f"the replication origins {some(names)}"
        if names := session.column(SLOTS, nodes):
            yield f"the physical replication slots {some(names)}"
        if session.value("SHOW track_commit_timestamp") == "on":
            yield "the timestamps of earlier commits"
