"""The shell command that copies the rows which a table lacks from the new database. It is printed, and never run."""
import shlex

from ...common.session import Session
from ..postgres import Server

# Values must be printed exactly, whatever the application has set for its database.
OPTIONS = "-c datestyle=ISO -c intervalstyle=postgres -c extra_float_digits=3 -c statement_timeout=0 -c role=none"
# The rows of a partition come with its parent, but those of a table that inherits do not.
TABLES = """
WITH RECURSIVE family (id) AS (
  SELECT unnest(%s::text[])::regclass::oid
  UNION SELECT inhrelid FROM family JOIN pg_inherits ON inhparent = id JOIN pg_class c ON c.oid = inhrelid WHERE NOT relispartition)
SELECT oid::regclass::text, ARRAY(SELECT confrelid::regclass::text FROM pg_constraint WHERE conrelid = c.oid AND contype = 'f')
FROM family JOIN pg_class c ON c.oid = id WHERE relkind IN ('r', 'p') ORDER BY 1"""
COLUMNS = """SELECT quote_ident(attname), attgenerated <> '' FROM pg_attribute
WHERE attrelid = to_regclass(%s) AND attnum > 0 AND NOT attisdropped ORDER BY attnum"""
KEYS = """
SELECT array_agg(quote_ident(attname) ORDER BY attnum) FROM pg_index
JOIN pg_attribute ON attrelid = indrelid AND attnum = ANY (indkey[:indnkeyatts - 1])
WHERE indrelid = to_regclass(%s) AND indisunique AND indisvalid AND indpred IS NULL AND indexprs IS NULL
GROUP BY indexrelid, indisprimary HAVING bool_and(attnotnull) ORDER BY indisprimary DESC, indexrelid"""


def _in_order(references: dict[str, list[str]]) -> list[str]:
    """A table follows those that it refers to."""
    ordered: list[str] = []
    while left := [table for table in references if table not in ordered]:
        ordered += [table for table in left if not set(references[table]) & set(left) - {table}] or left[:1]
    return ordered


def _statements(earlier: Session, present: Session, table: str) -> list[str]:
    """The first one runs in the new database. Empty if the table is gone. Without a key, equal rows are counted."""
    had = earlier.pairs(COLUMNS, table)
    columns = {name: is_generated for name, is_generated in present.rows(COLUMNS, table) if name in had}
    if not columns:
        return []
    every, stored = ", ".join(columns), ", ".join(name for name, is_generated in columns.items() if not is_generated)
    source, target = ("ONLY " * session.value("SELECT relkind <> 'p' FROM pg_class WHERE oid = %s::regclass", table) + table
                      for session in (earlier, present))
    if key := next((key for key in present.column(KEYS, table) if set(key) <= set(columns)), None):
        missing = f"pg_temp.earlier e WHERE NOT EXISTS (SELECT FROM {target} t WHERE {' AND '.join(f't.{n} = e.{n}' for n in key)})"
    else:
        missing = (f"(SELECT (line::pg_temp.earlier).* FROM (SELECT ROW({every})::text FROM pg_temp.earlier "
                   f"EXCEPT ALL SELECT ROW({every})::text FROM {target}) lines (line)) e")
    return [f"COPY (SELECT {every} FROM {source}) TO STDOUT", f"CREATE TEMP TABLE earlier AS SELECT {every} FROM {table} LIMIT 0",
            "COPY pg_temp.earlier FROM STDIN", f"INSERT INTO {table} ({stored}) OVERRIDING SYSTEM VALUE SELECT {stored} FROM {missing}"]


def _word(text: str) -> str:
    """A name of the user's must not control the terminal."""
    if text.isprintable():
        return shlex.quote(text)
    escaped = "".join(letter if letter.isprintable() and letter != "\\" else
                      "".join(f"\\0{byte:03o}" for byte in letter.encode(errors="surrogateescape")) for letter in text)
    return f'"$(printf %b {shlex.quote(escaped)})"'


def _pipe(new: str, old: str, statements: list[str]) -> str:
    """If the first psql fails, a byte that is no UTF-8 makes the second one fail, too. With -d, a name with `=` would be an address."""
    return (f"{{ PGDATABASE={_word(new)} psql -X -c {_word(statements[0])} || printf '\\377\\n'; }} |\n"
            f"  PGDATABASE={_word(old)} psql -X -1 -v ON_ERROR_STOP=1" + "".join(f" \\\n    -c {_word(each)}" for each in statements[1:]))


def command(live: Server, new: str, old: str, tables: list[str]) -> tuple[str, list[str]]:
    """Also returns the tables that the database `old` no longer has."""
    if old not in live.databases().values():
        return "", tables
    with live.session(new) as earlier, live.session(old) as present:
        references = {table: referenced for table, referenced in earlier.rows(TABLES, tables)}
        found = {table: _statements(earlier, present, table) for table in _in_order(references)}
    pipes = [_pipe(new, old, statements) for statements in found.values() if statements]
    options = OPTIONS + " -c event_triggers=off" * (live.own.major >= 17)
    start = f"(export PGHOST={live.host} PGPORT={live.port} PGUSER=postgres PGCLIENTENCODING=UTF8\nexport PGOPTIONS='{options}'\n"
    return start + " &&\n".join(pipes) + ")" if pipes else "", [table for table, statements in found.items() if not statements]
