"""Shows that the copy equals its source: by their contents right after the copy, and later by what has changed in the source."""
import hashlib
from collections.abc import Mapping
from typing import Any, NamedTuple

import psycopg2

from ..common import catalog, checks
from ..common.errors import Failed
from ..common.session import Session
from ..common.text import some
from . import large_objects, rows, sequences, tables
from .arguments import Address
from .errors import ANEW, first_error
from .incomplete import OUTDATED, Missing
from .node import open_source
from .tables import Pair, Table

# Their rows are gone for an older snapshot.
REWRITTEN = (f"SELECT c.oid, {catalog.NAME} FROM {catalog.RELATIONS} AND relkind = 'r' "
             "AND pg_relation_filenode(c.oid) IS DISTINCT FROM relfilenode")
# The snapshot stays the same until a transaction that has written ends. A standby hides those that run, so there must be none.
QUIET_SNAPSHOT = "SELECT now::text FROM pg_current_snapshot() now WHERE pg_snapshot_xmin(now) = pg_snapshot_xmax(now)"


class Baseline(NamedTuple):
    """The source, as it was copied. The import's record keeps it."""
    snapshot: str | None
    hashes_alike: bool  # chooses the hash of the rows
    contents: dict[str, str]  # a digest for each table, for the large objects and for the rights
    sequences: dict[str, str]


def require_equal_rights(source: Session, target: Session, notes: list[str]) -> int:
    """While the roles still have the source's names. A missing grant is only noted. Returns how many facts are equal."""
    ours, theirs = set(target.column(catalog.RIGHTS)), set(source.column(catalog.RIGHTS))
    lacking = {fact for fact in theirs - ours if " may " in fact and " has " not in fact}
    wrong = [f"only here {fact}" for fact in sorted(ours - theirs)] + [f"only there {fact}" for fact in sorted(theirs - ours - lacking)]
    if wrong:
        raise Failed(f"the rights would differ from the source's: {some(wrong)}")
    if target.rows(catalog.MEMBERSHIPS) != source.rows(catalog.MEMBERSHIPS):
        raise Failed("the memberships of roles would differ from the source's")
    notes += [Missing(f"Only in the source, {fact}.") for fact in sorted(lacking)]
    return len(ours)


def _prove_rows(pair: Pair, follows: bool, notes: list[str]) -> rows.ComparedRows:
    compared = rows.ComparedRows()
    differing = compared.compare(pair, found := tables.described(pair.origin))
    if compared.moved and follows:  # a subscription writes each row into the partition of the same name
        raise Failed(f"the rows of {some(sorted(compared.moved))} belong into other partitions here, so they cannot be replicated. "
                     "Import without IMPORT_FOLLOW")
    rewritten = set(pair.origin.column(REWRITTEN))
    unknown = [table for table in found if table.oid in rewritten and not compared.rows[table.name]]
    if unknown and not follows:
        raise Failed(f"the source's tables have changed while they were copied: {some([table.name for table in unknown])}. Stop its "
                     "application")
    for table in (differing := [table for table in differing if table not in unknown]):
        with pair.target.transaction(), checks.suspended(pair.target):
            rows.copy_all(pair, table)
    compared.compare(pair, differing)
    compared.keep_only([table for table in found if table not in unknown])
    notes += compared.notes() + [Missing("Not compared at the copy, because the source has truncated or rewritten them meanwhile: "
                                         f"{some([table.name for table in unknown])}.")] * bool(unknown)
    return compared


def compare(origin: Session, target: Session, follows: bool, notes: list[str]) -> tuple[str, dict[str, Any]]:
    """Returns the sentence for the report, and the baseline of a source that is not followed."""
    pair, names = Pair(origin, target), origin.column(catalog.SEQUENCES)
    proved, rights = _prove_rows(pair, follows, notes), require_equal_rights(origin, target, notes)
    if origin.value(catalog.SORTING) != target.value(catalog.SORTING):
        notes.append("Text sorts in another order than in the source.")
    theirs, ours = pair.both(sequences.questions([] if follows else names))
    equal_sequences = f"{len(theirs.items() & ours.items())} sequences, " * (not follows)
    sentence = (f"Compared with the source at the copy: {proved.sentence()}, {equal_sequences}and {rights} owners, grants and policies. "
                f"Copied, but not compared: {'sequences, ' * follows}large objects, definitions and the tables of extensions.")
    return sentence, {} if follows else _baseline(pair, proved, ours)._asdict()


def _digest(value: object) -> str:
    return hashlib.sha256(repr(value).encode()).hexdigest()[:16]


def _contents(origin: Session, found: list[Table], checksums: Mapping[str, rows.Checksum]) -> dict[str, str]:
    of_tables = {table.name: _digest([table.columns, *checksums[table.name]]) for table in found}
    return of_tables | {"the large objects": _digest(large_objects.version(origin)),
                        "the objects' owners and rights": _digest(sorted(origin.column(catalog.RIGHTS)))}


def _baseline(pair: Pair, compared: rows.ComparedRows, copied_sequences: dict[str, str]) -> Baseline:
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
    answers = reader.answers(origin, [rows.question(origin, table, copied.hashes_alike) for table in found])
    checksums = {name: rows.checksum_of(answer) for name, answer in answers.items()}
    return _differing(copied.contents, _contents(origin, found, checksums)) + moved


def later_writes(address: Address, stored: Mapping[str, Any]) -> str:
    """Reads the source's rows at most once. Returns a sentence with what has changed and the cure, or nothing."""
    try:
        with open_source(address) as origin:
            names = _changed(origin, Baseline(**stored))
    except psycopg2.Error as error:
        raise Failed(f"{address.place} cannot be read: {first_error(str(error))}") from None
    if not names:
        return ""
    return (f"{OUTDATED}, and this database lacks the changes of {some(names)}. Keep the source. Stop its application and import again "
            f"with {ANEW}, or copy those changes yourself.")


def notes_of_later_writes(address: Address, stored: Mapping[str, Any]) -> list[str]:
    """Right after the copy, which is of use even if the source has gone by then."""
    try:
        sentence = later_writes(address, stored)
    except Failed as error:
        sentence = f"The source was not checked for writes during the copy, because {error}."
    return [Missing(sentence)] if sentence else []
