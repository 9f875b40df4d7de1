"""Compares the new database with its source."""
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from ..common.errors import Failed
from ..common.session import Session, literal
from . import catalog
from .errors import some

AT_ONCE = 200  # in one query


def _of_each(session: Session, names: list[str], query: Callable[[str], str]) -> dict[str, str]:
    """Planning reads the functions of a table's indexes, which may need a search path. So `query` must name its functions in full."""
    session.rows("SELECT set_config('search_path', concat('pg_catalog', string_agg(',' || quote_ident(nspname), '')), false) "
                 f"FROM pg_namespace WHERE {catalog.USERS}")
    found: dict[str, str] = {}
    for start in range(0, len(names), AT_ONCE):
        found |= session.pairs(" UNION ALL ".join(f"SELECT {literal(name)}, ({query(name)})::text" for name in names[start:][:AT_ONCE]))
    session.rows("SET search_path = pg_catalog")
    return found


def counts(session: Session, tables: list[str]) -> dict[str, str]:
    return _of_each(session, tables, lambda name: f"SELECT pg_catalog.count(*) FROM ONLY {name}")


def sequences(session: Session, names: list[str]) -> dict[str, str]:
    return _of_each(session, names, lambda name: f"SELECT ARRAY[last_value::text, is_called::text] FROM {name}")


def versions(session: Session, views: list[str]) -> dict[str, str]:
    """Changes with each REFRESH."""
    return _of_each(session, views, lambda name: f"SELECT ARRAY[pg_catalog.count(*), pg_catalog.sum(xmin::text::bigint)] FROM {name}")


def differing(ours: dict[str, str], theirs: dict[str, str]) -> list[str]:
    return [name for name in theirs if ours.get(name) != theirs[name]]


def require_equal_counts(source: Session, target: Session, tables: list[str]) -> int:
    """Returns the number of rows."""
    with ThreadPoolExecutor(1) as thread:
        counted = thread.submit(counts, source, tables)
        ours, theirs = counts(target, tables), counted.result()
    if wrong := differing(ours, theirs):
        raise Failed("the numbers of rows differ: " + some([f"{name} has {ours[name]} instead of {theirs[name]}" for name in wrong]))
    return sum(map(int, ours.values()))


def require_equal_rights(source: Session, target: Session, notes: list[str]) -> int:
    """While the roles still have the source's names. A missing grant is only noted. Returns how many facts are equal."""
    ours, theirs = set(target.column(catalog.RIGHTS)), set(source.column(catalog.RIGHTS))
    lacking = {fact for fact in theirs - ours if " may " in fact and " has " not in fact}
    wrong = [f"only here {fact}" for fact in sorted(ours - theirs)] + [f"only there {fact}" for fact in sorted(theirs - ours - lacking)]
    if wrong:
        raise Failed(f"the rights would differ from the source's: {some(wrong)}")
    if target.rows(catalog.MEMBERSHIPS) != source.rows(catalog.MEMBERSHIPS):
        raise Failed("the memberships of roles would differ from the source's")
    notes += [f"Only in the source, {fact}." for fact in sorted(lacking)]
    return len(ours)
