"""Finds functions that work only with a search path, and that a table or an index calls. No restore and no replication has one."""
import contextlib
import re
from collections import defaultdict
from collections.abc import Iterator

import psycopg2

from ..common import habits
from ..common.session import Session, identifier
from . import catalog

FUNCTIONS = f"""
SELECT p.oid, p.oid::regprocedure::text, prosrc FROM {catalog.ROUTINES}
AND prolang IN (SELECT oid FROM pg_language WHERE lanpltrusted) AND coalesce(proconfig::text, '') !~ 'search_path='"""
# The words by which a body can call a function.
CALLS = """SELECT proname::text, oid FROM pg_proc WHERE oid >= 16384
UNION SELECT oprname::text, oprcode::oid FROM pg_operator WHERE oid >= 16384"""
# Those of bodies that are stored parsed.
PARSED_CALLS = "SELECT objid, refobjid FROM pg_depend WHERE classid = 'pg_proc'::regclass AND refclassid = classid"
# Such a function counts as immutable only if its body can be inlined, and a search path would prevent that.
JUDGED_BY_BODY = """SELECT p.oid FROM pg_proc p JOIN pg_language l ON l.oid = prolang
WHERE lanname = 'sql' AND provolatile <> 'i' AND p.oid >= 16384"""
CALLED = """
SELECT coalesce((SELECT oprcode::oid FROM pg_operator o WHERE o.tableoid = refclassid AND o.oid = refobjid), refobjid),
       classid IN ('pg_class'::regclass, 'pg_attrdef'::regclass) AS must_be_immutable
FROM pg_depend WHERE refclassid IN ('pg_proc'::regclass, 'pg_operator'::regclass) AND CASE classid
  WHEN 'pg_class'::regclass THEN true
  WHEN 'pg_constraint'::regclass THEN true
  WHEN 'pg_attrdef'::regclass THEN EXISTS (SELECT FROM pg_attrdef a JOIN pg_attribute ON (attrelid, attnum) = (adrelid, adnum)
                                           WHERE a.oid = objid AND attgenerated <> '')
  WHEN 'pg_rewrite'::regclass THEN EXISTS (SELECT FROM pg_rewrite r JOIN pg_class v ON v.oid = ev_class
                                           WHERE r.oid = objid AND relkind = 'm') END"""
NAMES = f"""
SELECT name::text, nspname::text FROM (SELECT proname, pronamespace FROM pg_proc UNION SELECT typname, typnamespace FROM pg_type
  UNION SELECT relname, relnamespace FROM pg_class UNION SELECT oprname, oprnamespace FROM pg_operator
  WHERE oprname NOT IN (SELECT oprname FROM pg_operator WHERE oprnamespace = 11)
  UNION SELECT cfgname, cfgnamespace FROM pg_ts_config UNION SELECT dictname, dictnamespace FROM pg_ts_dict) named (name, schema)
JOIN pg_namespace n ON n.oid = schema WHERE {catalog.USERS}"""


def unqualified(body: str) -> set[str]:
    words = re.findall(r'(?<![.\w"])(?:"((?:[^"]|"")+)"|(\w+))(?![\w"]|\s*\.)', body)
    return {quoted.replace('""', '"') or word.lower() for quoted, word in words} | set(re.findall(r"[-+*/<>=~!@#%^&|`?]+", body))


def _reached(source: Session) -> list[tuple[int, str, str]]:
    """Those without a search path that a table calls, also by way of each other."""
    waiting = source.rows(CALLED)
    if not waiting:
        return []
    functions = {oid: (oid, function, body) for oid, function, body in source.rows(FUNCTIONS)}
    calls: dict[str | int, list[int]] = defaultdict(list)
    for caller, oid in source.rows(CALLS) + source.rows(PARSED_CALLS):
        calls[caller].append(oid)
    judged_by_body = set(source.column(JUDGED_BY_BODY))
    seen = set()
    while waiting:
        oid, must_be_immutable = waiting.pop()
        is_inlined = must_be_immutable and oid in judged_by_body
        if oid in functions and (oid, is_inlined) not in seen:
            seen.add((oid, is_inlined))
            words = unqualified(functions[oid][2].replace(".", " "))
            waiting += [(each, is_inlined) for caller in (oid, *words) for each in calls[caller]]
    return sorted(functions[oid] for oid, _ in seen if (oid, True) not in seen)


def needed(source: Session, search_path: str) -> dict[int, tuple[str, str]]:
    """By the function's number: its name, and the search path that it gets."""
    functions = _reached(source)
    names = source.rows(NAMES) if functions else []
    listed = [quoted.replace('""', '"') or word.lower() for quoted, word in re.findall(r'"((?:[^"]|"")+)"|([^,\s]+)', search_path)]
    found = {}
    for oid, function, body in functions:
        words = unqualified(body)
        if schemas := {schema for name, schema in names if name in words}:
            found[oid] = function, ", ".join(map(identifier, [*(name for name in listed if name != "$user"), *sorted(schemas - {*listed})]))
    return found


def of_database(session: Session) -> dict[int, tuple[str, str]]:
    """The same, with the search path of its owner. In SQL_ASCII, a function may be no text."""
    with contextlib.suppress(psycopg2.DataError, UnicodeError), session.transaction():
        return needed(session, session.value(habits.OF_OWNER, "search_path") or "public")
    return {}


@contextlib.contextmanager
def temporarily(session: Session) -> Iterator[None]:
    """If the block fails, the caller must drop the database."""
    pins = of_database(session).values()
    for function, path in pins:
        session.rows(f"ALTER ROUTINE {function} SET search_path = {path}")
    yield
    for function, _ in pins:
        session.rows(f"ALTER ROUTINE {function} RESET search_path")
