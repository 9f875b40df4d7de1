"""Leaves the triggers and rules of some tables out of one transaction, or finds out what they have written in it."""
from typing import NamedTuple

from ...common.session import Session

TREE = """SELECT part::oid FROM unnest(%s::text[]::regclass[]) top,
  LATERAL (SELECT top UNION SELECT relid FROM pg_partition_tree(top)) parts (part)"""
# Those that an INSERT fires. session_replication_role would also turn the foreign keys off.
SWITCHES = f"""
SELECT format('ALTER TABLE ONLY %%s DISABLE %%s %%I', id::regclass, kind, name),
       format('ALTER TABLE ONLY %%s ENABLE %%s %%s %%I', id::regclass, CASE state WHEN 'A' THEN 'ALWAYS' END, kind, name)
FROM (SELECT tgrelid, 'TRIGGER', tgname, tgenabled FROM pg_trigger WHERE NOT tgisinternal AND tgtype & 4 <> 0
      UNION ALL SELECT ev_class, 'RULE', rulename, ev_enabled FROM pg_rewrite WHERE ev_type = '3') found (id, kind, name, state)
WHERE state IN ('O', 'A') AND id IN ({TREE})"""
WRITES = f"SELECT sum(n_tup_ins), sum(n_tup_del) FROM pg_stat_xact_user_tables WHERE relid IN ({TREE})"
ELSEWHERE = f"""SELECT format('%%I.%%I', schemaname, relname) FROM pg_stat_xact_user_tables
WHERE n_tup_ins + n_tup_upd + n_tup_del > 0 AND schemaname !~ '^pg_temp' AND relid NOT IN ({TREE}) ORDER BY 1"""


class Switch(NamedTuple):
    off: str
    on: str


def switches(session: Session, tables: list[str]) -> list[Switch]:
    return [Switch(*row) for row in session.rows(SWITCHES, tables)]


def written_here(session: Session) -> str:
    """A condition for the rows that this transaction has written, also in a savepoint: they are visible, but not committed."""
    with session.transaction():
        session.rows("CREATE TABLE pg_temp.fluxpg_newest AS SELECT")
        own, newest = session.rows("SELECT pg_current_xact_id()::text::bigint, xmin::text::bigint FROM pg_temp.fluxpg_newest")[0]
        session.rows("DROP TABLE pg_temp.fluxpg_newest")
    later = f"((xmin::text::bigint - {own}) & 4294967295)"
    return f"CASE WHEN {later} <= {(newest - own) % 2**32} THEN pg_xact_status(({own} + {later})::text::xid8) = 'in progress' END"
