"""Finds out whether the source has changed since a copy that does not replicate from it."""
import hashlib
from collections.abc import Mapping
from typing import Any, NamedTuple

import psycopg2

from ..common.errors import Failed
from ..common.session import Session
from . import catalog, large_objects, rows, sequences, tables
from .arguments import Address
from .errors import first_error, some
from .incomplete import OUTDATED, Missing
from .node import open_source
from .tables import Pair, Table

# It stays the same until a transaction that has written ends. A standby hides the transactions that run, so there must be none.
QUIET_SNAPSHOT = "SELECT now::text FROM pg_current_snapshot() now WHERE pg_snapshot_xmin(now) = pg_snapshot_xmax(now)"


class Baseline(NamedTuple):
    """The source, as it was copied. The import's record keeps it."""
    snapshot: str | None
    hashes_alike: bool  # chooses the hash of the rows
    contents: dict[str, str]  # a digest for each table, for the large objects and for the rights
    sequences: dict[str, str]


def _digest(value: object) -> str:
    return hashlib.sha256(repr(value).encode()).hexdigest()[:16]


def _contents(origin: Session, found: list[Table], checksums: Mapping[str, rows.Checksum]) -> dict[str, str]:
    of_tables = {table.name: _digest([table.columns, *checksums[table.name]]) for table in found}
    return of_tables | {"the large objects": _digest(large_objects.version(origin)),
                        "the objects' owners and rights": _digest(sorted(origin.column(catalog.RIGHTS)))}


def baseline(pair: Pair, compared: rows.ComparedRows, copied_sequences: dict[str, str]) -> Baseline:
    """In the snapshot of the copy. A snapshot does not hold sequences still, so their values are those that have arrived."""
    contents = _contents(pair.origin, tables.described(pair.origin), compared.of_source)
    return Baseline(pair.origin.value(QUIET_SNAPSHOT), pair.hashes_alike, contents, copied_sequences)


def _differing(before: Mapping[str, str], now: Mapping[str, str]) -> list[str]:
    return sorted(name for name in before.keys() | now.keys() if before.get(name) != now.get(name))


def _changed(origin: Session, copied: Baseline) -> list[str]:
    origin.rows("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY")
    reader = Pair(origin, origin)
    moved = _differing(copied.sequences, reader.answers(origin, sequences.questions(origin.column(catalog.SEQUENCES))))
    if copied.snapshot and origin.value(QUIET_SNAPSHOT) == copied.snapshot:
        return moved
    found = tables.described(origin)
    answers = reader.answers(origin, [rows.question(table, copied.hashes_alike) for table in found])
    checksums = {name: rows.checksum_of(answer) for name, answer in answers.items()}
    return _differing(copied.contents, _contents(origin, found, checksums)) + moved


def look(address: Address, stored: Mapping[str, Any]) -> str:
    """Reads the source's rows at most once. Returns a sentence with what has changed and the cure, or nothing."""
    try:
        with open_source(address) as origin:
            names = _changed(origin, Baseline(**stored))
    except psycopg2.Error as error:
        raise Failed(f"{address.place} cannot be read: {first_error(str(error))}") from None
    if not names:
        return ""
    return (f"{OUTDATED}, and this database lacks the changes of {some(names)}. Keep the source. Stop its application and import again "
            "with empty volumes, or copy those changes yourself.")


def notes(address: Address, stored: Mapping[str, Any]) -> list[str]:
    """Right after the copy, which is of use even if the source has gone by then."""
    try:
        sentence = look(address, stored)
    except Failed as error:
        sentence = f"The source was not checked for writes during the copy, because {error}."
    return [Missing(sentence)] if sentence else []
