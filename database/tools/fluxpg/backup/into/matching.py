"""Compares a table of the new database with the live one, before any row is copied."""
from typing import NamedTuple

from ...common.session import Session
from ...common.text import printable

# The rows of a partition come with its parent, but those of a table that inherits do not. So a partition is left out beside
# one of its ancestors, which then stands for it in foreign keys.
FAMILY = """
WITH RECURSIVE family (id) AS (
  SELECT unnest(%s::text[])::regclass::oid
  UNION SELECT inhrelid FROM family JOIN pg_inherits ON inhparent = id JOIN pg_class c ON c.oid = inhrelid WHERE NOT relispartition)
SELECT oid::regclass::text, ARRAY(
  SELECT unnest(confrelid::regclass || ARRAY(SELECT relid FROM pg_partition_ancestors(confrelid)))::text FROM pg_constraint
  WHERE contype = 'f' AND conrelid = ANY (c.oid || ARRAY(SELECT relid::oid FROM pg_partition_tree(c.oid))))
FROM family JOIN pg_class c ON c.oid = id WHERE relkind IN ('r', 'p')
  AND NOT EXISTS (SELECT FROM pg_partition_ancestors(c.oid) WHERE relid <> c.oid AND relid::oid IN (TABLE family)) ORDER BY 1"""
# The types that can refer to a large object: oid, and all domains and arrays of it.
OID_TYPES = """
WITH RECURSIVE found (id) AS (SELECT 'oid'::regtype::oid UNION SELECT oid FROM pg_type JOIN found ON id IN (typbasetype, typelem))
SELECT id FROM found"""
COLUMNS = f"""
SELECT quote_ident(attname), format_type(atttypid, atttypmod), attgenerated <> '', atttypid IN ({OID_TYPES}), typcategory = 'A'
FROM pg_attribute JOIN pg_type t ON t.oid = atttypid WHERE attrelid = %s::regclass AND attnum > 0 AND NOT attisdropped ORDER BY attnum"""
# Since PostgreSQL 18, a column can have nulls in spite of `attnotnull`, while its constraint is NOT VALID.
KEYS = """
SELECT array_agg(quote_ident(attname) ORDER BY attnum) FROM pg_index
JOIN pg_attribute ON attrelid = indrelid AND attnum = ANY (indkey[:indnkeyatts - 1])
WHERE indrelid = %s::regclass AND indisunique AND indisvalid AND indpred IS NULL AND indexprs IS NULL
AND NOT EXISTS (SELECT FROM pg_constraint WHERE conrelid = indrelid AND contype = 'n' AND NOT convalidated
                AND conkey[1] = ANY (indkey[:indnkeyatts - 1]))
GROUP BY indexrelid, indisprimary HAVING bool_and(attnotnull) ORDER BY indisprimary DESC, indexrelid"""


class Column(NamedTuple):
    name: str  # quoted for SQL, as are all names here
    type: str
    is_generated: bool
    has_oids: bool
    is_array: bool


class Shape(NamedTuple):
    name: str
    own_rows: str  # for a FROM clause
    columns: list[Column]
    key: list[str]  # empty if it has none


def in_order(session: Session, tables: list[str]) -> list[str]:
    """With the tables that inherit from them. A table follows those that it refers to."""
    references = {table: referenced for table, referenced in session.rows(FAMILY, tables)}
    ordered: list[str] = []
    while left := [table for table in references if table not in ordered]:
        ordered += [table for table in left if not set(references[table]) & set(left) - {table}] or left[:1]
    return ordered


def shape(session: Session, table: str) -> Shape | None:
    """None if there is no such table. The search path must be pg_catalog alone, so that each type is named with its schema."""
    kind = session.value("SELECT relkind FROM pg_class WHERE oid = to_regclass(%s) AND relkind IN ('r', 'p')", table)
    if not kind:
        return None
    return Shape(table, table if kind == "p" else f"ONLY {table}", [Column(*row) for row in session.rows(COLUMNS, table)],
                 session.value(KEYS, table) or [])


def differences(earlier: Shape, present: Shape, new: str, old: str) -> list[str]:
    """`new` and `old` name the databases of `earlier` and `present`. The order of the columns does not matter."""
    had, has = ({column.name: column.type for column in each.columns} for each in (earlier, present))
    found = [f"{name} is only in {new}" for name in had if name not in has]
    found += [f"{name} is only in {old}" for name in has if name not in had]
    found += [f"{name} is {had[name]} in {new}, but {has[name]} in {old}" for name in had if has.get(name, had[name]) != had[name]]
    return [printable(f"the column {earlier.name}.{each}") for each in found]
