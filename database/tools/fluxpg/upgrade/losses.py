"""What the database has, and an upgrade does not carry over."""
from collections.abc import Iterator

from ..common.session import identifier
from ..common.text import some
from .servers import Server

# An unlogged sequence starts again, too.
UNLOGGED = """SELECT oid::regclass::text FROM pg_class WHERE relpersistence = 'u' AND relkind IN ('r', 'S') AND pg_relation_size(oid) > 0
ORDER BY 1"""
# A new major stems and folds some words in another way, so a query no longer finds what the old one has stored for them.
SEARCHED = """SELECT format('%s.%I', attrelid::regclass, attname) FROM pg_attribute JOIN pg_class c ON c.oid = attrelid
JOIN pg_type t ON t.oid = atttypid WHERE relkind IN ('r', 'm') AND 'tsvector'::regtype IN (t.oid, typbasetype) ORDER BY 1"""
ORIGINS = "SELECT roname FROM pg_replication_origin WHERE roname !~ '^pg_[0-9_]+$' ORDER BY 1"
SLOTS = """SELECT slot_name FROM pg_replication_slots WHERE slot_type = 'physical' AND NOT temporary
AND slot_name <> ALL (SELECT translate(lower(unnest(%s::text[])), '-.', '__')) ORDER BY 1"""


def of(primary: Server, nodes: list[str]) -> Iterator[str]:
    for database, session in primary.databases():
        if names := session.column(UNLOGGED):
            yield f"the contents of these unlogged tables and sequences in the database {identifier(database)}: {some(names)}"
        if names := session.column(SEARCHED):
            yield (f"matches for some words, until you compute these tsvector columns in the database {identifier(database)} again: "
                   f"{some(names)}")
    with primary.session() as session:
        if names := session.column(ORIGINS):
            yield f"the replication origins {some(names)}"
        if names := session.column(SLOTS, nodes):
            yield f"the physical replication slots {some(names)}"
        if session.value("SHOW track_commit_timestamp") == "on":
            yield "the timestamps of earlier commits"
