"""Loads rows that another server has accepted, although a CHECK constraint would refuse them now or in this order."""
import contextlib
from collections.abc import Iterator

from .session import Session

# Those of tables and domains whose answer may depend on more than the row: on other tables, or on the time.
DOUBTFUL = r"""
SELECT oid, conrelid, conbin FROM pg_constraint WHERE contype = 'c' AND oid >= 16384 AND (
  NOT convalidated OR conbin::text ~ 'SQLVALUEFUNCTION' OR EXISTS (
    SELECT FROM regexp_matches(conbin::text, 'funcid (\d+)', 'g') called JOIN pg_proc p ON p.oid = called[1]::oid
    WHERE provolatile <> 'i' OR p.oid >= 16384))"""
RELOAD = "UPDATE pg_class SET relchecks = relchecks WHERE oid IN (SELECT conrelid FROM pg_temp.suspended)"


@contextlib.contextmanager
def suspended(session: Session) -> Iterator[None]:
    """Needs a superuser. If the block fails, the caller must roll its transaction back, or drop the database.

    PostgreSQL cannot disable a CHECK, and one that is dropped and added again loses its comment and its place in the inheritance.
    So the expression is `true` for the time of the block.
    """
    if not session.value(f"SELECT EXISTS ({DOUBTFUL})"):
        yield
        return
    session.rows(f"CREATE TEMP TABLE suspended AS {DOUBTFUL}; ALTER TABLE pg_temp.suspended ADD CHECK (true); UPDATE pg_constraint "
                 "SET conbin = (SELECT conbin FROM pg_constraint WHERE conrelid = 'pg_temp.suspended'::regclass) "
                 f"WHERE oid IN (SELECT oid FROM pg_temp.suspended); {RELOAD}")
    yield
    session.rows(f"UPDATE pg_constraint c SET conbin = s.conbin FROM pg_temp.suspended s WHERE s.oid = c.oid; {RELOAD}; "
                 "DROP TABLE pg_temp.suspended")
