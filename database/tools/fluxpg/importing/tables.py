"""The source's tables, and how both sides are read without collecting locks."""
import contextlib
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

from ..common import catalog, partitions
from ..common.session import Session

LOCKS_AT_ONCE = 40  # PostgreSQL has room for 64 for each session
COLUMNS = "ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND {} ORDER BY attnum)"
PUBLISHED = "(SELECT r.oid FROM pg_publication_rel r JOIN pg_publication p ON p.oid = prpubid WHERE prrelid = c.oid AND pubname = {})"
DESCRIBED = f"""
SELECT {catalog.NAME}, c.oid, 1 + (SELECT count(*) FROM pg_index WHERE indrelid = c.oid), {COLUMNS.format("attgenerated = ''")},
  {COLUMNS.format("attgenerated <> ''")}, {PUBLISHED.format('%(slot)s')} IS NOT NULL,
  concat_ws(' ', c.oid, relfilenode, {PUBLISHED.format('%(slot)s')},
            (SELECT sum(xmin::text::bigint) FROM pg_attribute WHERE attrelid = c.oid)),
  (SELECT pg_partition_root(c.oid)::oid FROM pg_partition_ancestors(c.oid) WHERE relid::oid IN ({partitions.TABLES}) LIMIT 1)
FROM {catalog.RELATIONS} AND relkind = %(kind)s AND relispopulated ORDER BY 1"""
WIDE_PATH = ("SELECT concat('pg_catalog', string_agg(',' || quote_ident(nspname), '' ORDER BY nspname)) "
             f"FROM pg_namespace WHERE {catalog.USERS}")
ALIKE = "SELECT current_setting('server_encoding'), hashtextextended(repeat('fluxpg', 9), 0)"


class Table(NamedTuple):
    name: str  # quoted, with its schema
    oid: int
    locks: int  # that a query takes
    columns: list[str]  # without the generated ones
    generated: list[str]
    is_published: bool
    version: str  # changes with whatever alters rows without sending them: a rewrite, a new column, a gap in the publication
    reshuffled_root: int | None  # set for a partition whose rows may land in its siblings here


def described(origin: Session, slot: str = "", kind: str = "r") -> list[Table]:
    """The tables, or with the kind `m` the materialized views that have rows."""
    cursor = origin.connection.cursor()
    cursor.execute(DESCRIBED, {"slot": slot, "kind": kind})
    return [Table(*row) for row in cursor.fetchall()]


class Question(NamedTuple):
    name: str
    locks: int
    query: str  # gives one value, and names its functions in full


class Pair:
    """The source and this database. Both show values in the same way."""

    def __init__(self, origin: Session, target: Session) -> None:
        self.origin, self.target = origin, target
        # Planning reads the functions of a table's indexes, which may need a search path.
        self.path: str = origin.value(WIDE_PATH)
        self.encoding, number = origin.rows(ALIKE)[0]
        self.hashes_alike = target.rows(ALIKE)[0] == (self.encoding, number)

    @contextlib.contextmanager
    def reading(self, session: Session) -> Iterator[None]:
        """Gives the locks back afterwards. Its statements must name their functions in full."""
        with session.rolled_back():
            session.rows(f"SET LOCAL search_path = {self.path}")
            yield

    def answers(self, session: Session, questions: Sequence[Question]) -> dict[str, str]:
        batches: list[list[Question]] = []
        for question in questions:
            if not batches or sum(each.locks for each in batches[-1]) + question.locks > LOCKS_AT_ONCE:
                batches.append([])
            batches[-1].append(question)
        found: dict[str, str] = {}
        for batch in batches:
            with self.reading(session):
                found |= session.pairs(" UNION ALL ".join(f"SELECT {session.literal(name)}, ({query})::text" for name, _, query in batch))
        return found

    def both(self, questions: Sequence[Question]) -> tuple[dict[str, str], dict[str, str]]:
        """The source's answers, and ours."""
        with ThreadPoolExecutor(1) as thread:
            theirs = thread.submit(self.answers, self.origin, questions)
            try:
                ours = self.answers(self.target, questions)
                return theirs.result(), ours
            except BaseException:
                self.origin.connection.cancel()
                raise

    def row_versions(self, tables: Sequence[Table]) -> dict[str, str]:
        """Of the source. They change with each write, and cost less than checksums."""
        return self.answers(self.origin, [Question(each.name, each.locks, catalog.row_versions(f"ONLY {each.name}")) for each in tables])
