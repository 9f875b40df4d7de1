"""Partitions that get other rows when their table is loaded into another database.

The values of an enum get new numbers there, and so do those of types such as regclass. A hash of those numbers chooses another partition.
"""
from .loading import FAMILY
from .session import Session

# Without it, pg_dump writes each row for the partition that it was in, unless the key is a plain enum.
VIA_ROOT = "--load-via-partition-root"
# A key counts if it may hold such numbers. Enums, arrays, ranges and composites have operator classes for a pseudo-type.
TABLES = """
SELECT partrelid FROM pg_partitioned_table JOIN pg_opclass o ON o.oid = ANY (partclass) JOIN pg_type t ON t.oid = opcintype
WHERE t.oid = 'oid'::regtype OR partstrat = 'h' AND (typtype = 'p' OR t.oid >= 16384)"""
ANCESTOR = f"""SELECT relid::text FROM pg_partition_ancestors(%s::regclass) WITH ORDINALITY ancestors (relid, height)
WHERE height > 1 AND relid::oid IN ({TABLES}) ORDER BY height DESC LIMIT 1"""
AMONG = f"SELECT 1 FROM ({FAMILY}) members, pg_partition_ancestors(id) WHERE relid::oid IN ({TABLES})"


def reshuffled_ancestor(session: Session, table: str) -> str | None:
    """The highest table above this partition whose rows a load can spread in another way. None if the partition keeps its rows."""
    found: str | None = session.value(ANCESTOR, table)
    return found


def dump_options(session: Session, tables: list[str]) -> list[str]:
    """For a dump of these tables, or of all, that somebody else will load."""
    is_needed = session.value(AMONG, tables) if tables else session.value(TABLES)
    return [VIA_ROOT] if is_needed else []


def whole_table(session: Session, table: str) -> str:
    """The table whose partition this is, or else the table itself."""
    return str(session.value("SELECT coalesce(pg_partition_root(id), id)::text FROM (SELECT %s::regclass) given (id)", table))


def condition(session: Session, partition: str) -> str:
    """In SQL, which rows belong into the partition in this database."""
    return str(session.value("SELECT coalesce(pg_get_partition_constraintdef(%s::regclass), 'true')", partition))
