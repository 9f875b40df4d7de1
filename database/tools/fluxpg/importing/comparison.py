"""Compares the new database with its source, right after the copy."""
from typing import Any

from ..common import checks
from ..common.errors import Failed
from ..common.session import Session
from . import catalog, later_writes, rows, sequences, tables
from .errors import some
from .incomplete import Missing
from .tables import Pair

# Their rows are gone for an older snapshot.
REWRITTEN = (f"SELECT c.oid, {catalog.NAME} FROM {catalog.RELATIONS} AND relkind = 'r' "
             "AND pg_relation_filenode(c.oid) IS DISTINCT FROM relfilenode")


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
    return sentence, {} if follows else later_writes.baseline(pair, proved, ours)._asdict()
