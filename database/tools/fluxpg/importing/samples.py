"""Tries a few of the source's rows in the scratch server, as the copy and the subscription will load them."""
import contextlib

import psycopg2

from ..common import catalog, checks
from ..common.errors import Failed
from ..common.text import some
from . import rows, tables
from .errors import first_error
from .tables import Pair, Table

MOST_TABLES, ROWS = 200, 20
# Those that run other code than PostgreSQL's own come first.
CHOSEN = f"""
SELECT c.oid FROM {catalog.RELATIONS} AND relkind = 'r' ORDER BY relchecks > 0
  OR c.oid IN (SELECT attrelid FROM pg_attribute WHERE attgenerated <> '' OR atttypid >= 16384)
  OR c.oid IN (SELECT indrelid FROM pg_index WHERE indexprs IS NOT NULL OR indpred IS NOT NULL) DESC, relpages DESC LIMIT {MOST_TABLES}"""
UNREADABLE_OBJECTS = """SELECT oid::text FROM pg_largeobject_metadata WHERE current_setting('is_superuser') = 'off'
  AND current_setting('lo_compat_privileges') = 'off' AND NOT EXISTS (SELECT FROM aclexplode(coalesce(lomacl, acldefault('L', lomowner)))
  WHERE privilege_type = 'SELECT' AND (grantee = 0 OR pg_has_role(grantee, 'USAGE'))) ORDER BY oid"""


def _load(pair: Pair, table: Table, is_checked: bool) -> psycopg2.Error | None:
    try:
        with pair.target.transaction(), contextlib.nullcontext() if is_checked else checks.suspended(pair.target):
            rows.pipe(pair, table, f"true LIMIT {ROWS}")
    except psycopg2.DatabaseError as error:
        if pair.origin.connection.closed or pair.target.connection.closed:
            raise
        return error
    return None


def load(pair: Pair, notes: list[str]) -> None:
    if unreadable := pair.origin.column(UNREADABLE_OBJECTS):
        raise Failed(f"the source's user cannot read the large objects {some(unreadable)}: use their owner, or a superuser")
    chosen = set(pair.origin.column(CHOSEN))
    for table in tables.described(pair.origin):
        if table.oid not in chosen or not (refusal := _load(pair, table, is_checked=True)):
            continue
        if error := _load(pair, table, is_checked=False):
            raise Failed(f"the rows of {table.name} cannot be loaded here ({first_error(str(error))}): correct that in the source")
        if not (refusal.pgcode or "").startswith(("23", "P0")):  # a check may miss the rows of another table
            notes.append(f"A check of {table.name} fails outside the application ({first_error(str(refusal))}). Its rows arrive, but "
                         "replicating them is slow.")
