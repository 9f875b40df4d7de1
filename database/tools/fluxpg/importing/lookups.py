"""Indexes that exist while the source is followed. Without one, each update of a table without a key would read the whole table."""
from ..common.session import Session

PREFIX = "fluxpg_import_lookup_"
MOST_COLUMNS = 4
# The short ones, with the most different values first.
COLUMNS = """
SELECT a.attname::text, attlen > 0 FROM pg_attribute a
LEFT JOIN pg_statistic ON (starelid, staattnum, stainherit) = (attrelid, attnum, false)
WHERE attrelid = %s::regclass AND attnum > 0 AND NOT attisdropped AND attgenerated = '' AND coalesce(stawidth, 0) < 200
ORDER BY stadistinct >= 0, abs(stadistinct) DESC, attlen < 0, attnum"""


def create(target: Session, tables: list[str]) -> None:
    """Before the tables' own indexes, because PostgreSQL takes the oldest one that it can use."""
    for name in tables if target.major >= 16 else ():
        _make(target, name, target.value("SELECT %s::regclass::oid", name))


def narrow(target: Session, table: str) -> bool:
    """After a value was too long for an index. False if the table has none of ours."""
    number = target.value("SELECT %s::regclass::oid", table)
    if name := target.value("SELECT oid::regclass::text FROM pg_class WHERE relname = %s", f"{PREFIX}{number}"):
        target.rows(f"DROP INDEX {name}")
        _make(target, table, number, is_narrow=True)
    return bool(name)


def _make(target: Session, table: str, number: int, is_narrow: bool = False) -> None:
    target.rows(f"ANALYZE {table}")
    sortable = [(name, is_fixed) for name, is_fixed in target.rows(COLUMNS, table)
                if not target.attempt(f"SELECT FROM ONLY {table} ORDER BY {target.identifier(name)} LIMIT 0")]
    for columns in ([name for name, _ in sortable if not is_narrow], [name for name, is_fixed in sortable if is_fixed]):
        if columns and not target.attempt(f"CREATE INDEX {PREFIX}{number} ON {table} ({target.identifiers(columns[:MOST_COLUMNS])})"):
            return


def drop(target: Session) -> None:
    target.run_results("SELECT format('DROP INDEX %%s', oid::regclass) FROM pg_class WHERE relkind = 'i' AND starts_with(relname, %s)",
                       PREFIX)
