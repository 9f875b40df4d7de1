"""Compares the rows of tables with the source's, and copies them: all, or those with certain keys."""
import collections
import json
import os
from collections.abc import Collection, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

import psycopg2

from ..common.session import Session
from ..common.text import some
from . import lookups
from .incomplete import Missing
from .tables import Pair, Question, Table

TRUNCATE_FROM = 10_000_000  # bytes. TRUNCATE waits for all who read the table here
TOO_LONG = "54000"
KEY = """
SELECT attname::text, format_type(coalesce(nullif(typbasetype, 0), atttypid), CASE typbasetype WHEN 0 THEN atttypmod ELSE typtypmod END),
  (SELECT format('OPERATOR(%%s.%%s)', oprnamespace::regnamespace, oprname) FROM pg_opclass c JOIN pg_amop ON amopfamily = opcfamily
   JOIN pg_operator o ON o.oid = amopopr WHERE c.oid = class AND (amoplefttype, amoprighttype, amopstrategy) = (opcintype, opcintype, 3))
FROM pg_class r JOIN pg_index ON indrelid = r.oid CROSS JOIN unnest(indkey::int2[], indclass::oid[]) part (number, class)
JOIN pg_attribute ON (attrelid, attnum) = (r.oid, number) JOIN pg_type t ON t.oid = atttypid
WHERE r.oid = %s AND class IS NOT NULL AND CASE relreplident WHEN 'i' THEN indisreplident ELSE indisprimary END ORDER BY attnum"""


class Checksum(NamedTuple):
    rows: str
    stored: str
    generated: str


def question(origin: Session, table: Table, hashes_alike: bool) -> Question:
    def total(columns: list[str]) -> str:
        listed = origin.identifiers(sorted(columns))  # partitions may order their columns in other ways
        row = f'ROW({listed})::text COLLATE pg_catalog."C"'
        number = (f"pg_catalog.hashtextextended({row}, 0)" if hashes_alike else
                  f"('x' || pg_catalog.md5(pg_catalog.convert_to({row}, 'UTF8')))::bit(64)::bigint")
        return f"coalesce(pg_catalog.sum({number}), 0)" if columns else "0"

    return Question(table.name, table.locks,
                    f"SELECT ARRAY[pg_catalog.count(*), {total(table.columns)}, {total(table.generated)}] FROM ONLY {table.name}")


def checksum_of(answer: str) -> Checksum:
    return Checksum(*answer[1:-1].split(","))


def checksums(pair: Pair, tables: Sequence[Table]) -> list[tuple[Table, Checksum, Checksum]]:
    """The source's, and ours: the number of rows, and the sum of a 64-bit hash of each row's text."""
    theirs, ours = pair.both([question(pair.origin, table, pair.hashes_alike) for table in tables])
    return [(table, checksum_of(theirs[table.name]), checksum_of(ours[table.name])) for table in tables]


def _only_moved(found: list[tuple[Table, Checksum, Checksum]]) -> set[str]:
    """The partitions that differ, although their table as a whole has the source's rows."""
    gaps: collections.Counter[tuple[int | None, str]] = collections.Counter()
    for table, theirs, ours in found:
        for field, there, here in zip(Checksum._fields, theirs, ours):
            gaps[table.reshuffled_root, field] += int(there) - int(here)
    unequal_roots = {root for (root, _), gap in gaps.items() if gap}
    return {table.name for table, theirs, ours in found
            if theirs != ours and table.reshuffled_root and table.reshuffled_root not in unequal_roots}


def pipe(pair: Pair, table: Table, condition: str = "true") -> None:
    """Adds the source's rows to ours. After an error the caller must roll back, because a part may have arrived."""
    columns = pair.origin.identifiers(table.columns)
    form = f"(ENCODING {pair.origin.literal(pair.encoding)})"
    out, into = os.pipe()

    def read() -> None:
        with open(into, "wb") as sink, pair.reading(pair.origin):
            query = f"SELECT {columns} FROM ONLY {table.name} changed WHERE {condition}"
            pair.origin.connection.cursor().copy_expert(f"COPY ({query}) TO STDOUT {form}", sink)

    with ThreadPoolExecutor(1) as thread, open(out, "rb") as rows:
        reader = thread.submit(read)
        pair.target.connection.cursor().copy_expert(f"COPY {table.name} {columns and f'({columns})'} FROM STDIN {form}", rows, 1 << 16)
    reader.result()


def _replace(pair: Pair, table: Table, condition: str) -> None:
    for may_narrow in (True, False):
        try:
            with pair.target.transaction():
                pair.target.rows(f"SET LOCAL search_path = {pair.path}; DELETE FROM ONLY {table.name} changed WHERE {condition}")
                pipe(pair, table, condition)
                pair.target.rows("SET LOCAL search_path = pg_catalog")
            return
        except psycopg2.OperationalError as error:
            if error.pgcode != TOO_LONG or not may_narrow or not lookups.narrow(pair.target, table.name):
                raise


def copy_all(pair: Pair, table: Table) -> None:
    """In a transaction."""
    if pair.target.value("SELECT pg_table_size(%s)", table.name) > TRUNCATE_FROM:
        pair.target.attempt(f"TRUNCATE ONLY {table.name}")  # a foreign key may forbid it
    _replace(pair, table, "true")


class Key(NamedTuple):
    columns: list[str]
    comparisons: list[str]  # none if the table has no key, and the columns are all that it has


def key_of(origin: Session, table: Table) -> Key:
    parts = origin.rows(KEY, table.oid)
    return Key([name for name, _, _ in parts] or table.columns,
               [f"changed.{origin.identifier(name)}::{kind} {equals} (given.value ->> {at})::{kind}"
                for at, (name, kind, equals) in enumerate(parts)])


def copy_by_key(pair: Pair, table: Table, key: Key, values: Collection[Sequence[str]]) -> bool:
    """In a transaction. False if the rows do not fit to the others, so that the whole table must be compared."""
    given = pair.origin.literal(json.dumps(list(values) if key.comparisons else ["".join(each) for each in values], ensure_ascii=False))
    if key.comparisons:
        condition = f"EXISTS (SELECT FROM pg_catalog.json_array_elements({given}) given WHERE {' AND '.join(key.comparisons)})"
    else:  # It may choose more rows than have changed, but the same ones on both sides.
        text = " || ".join(["''", *(f'pg_catalog.concat({pair.origin.identifier(name)}) COLLATE pg_catalog."C"' for name in key.columns)])
        condition = f"{text} IN (SELECT pg_catalog.json_array_elements_text({given}))"
    try:
        _replace(pair, table, condition)
    except (psycopg2.IntegrityError, psycopg2.DataError):
        return False
    return True


class ComparedRows:
    """What the checksums have shown."""

    def __init__(self) -> None:
        self.rows: dict[str, int] = {}
        self.of_source: dict[str, Checksum] = {}
        self.copied: set[str] = set()
        self.unlike: set[str] = set()
        self.moved: set[str] = set()

    def compare(self, pair: Pair, tables: Sequence[Table]) -> list[Table]:
        """Returns those that must be copied again."""
        found = checksums(pair, tables)
        self.rows |= {table.name: int(theirs.rows) for table, theirs, _ in found}
        self.of_source |= {table.name: theirs for table, theirs, _ in found}
        moved = _only_moved(found)
        self.moved |= moved
        found = [each for each in found if each[0].name not in moved]
        self.unlike = self.unlike - {table.name for table in tables} | {table.name for table, theirs, ours in found if theirs != ours}
        return [table for table, theirs, ours in found if theirs[:2] != ours[:2]]

    def keep_only(self, tables: Sequence[Table]) -> None:
        names = {table.name for table in tables}
        self.rows = {name: rows for name, rows in self.rows.items() if name in names}
        self.copied &= names
        self.unlike &= names

    def sentence(self) -> str:
        equal = [rows for name, rows in self.rows.items() if name not in self.unlike]
        return f"the checksums of all rows in {len(equal):,} tables ({sum(equal):,} rows)"

    def notes(self) -> list[str]:
        return [Missing(f"Not proved equal, although all rows were copied: {some(sorted(self.unlike))}. This server computes a generated "
                        "column, or prints a value, in another way than the source.")] * bool(self.unlike)
