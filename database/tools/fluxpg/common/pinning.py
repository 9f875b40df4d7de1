"""Finds functions that work only with a search path, and that a table or an index calls. No restore and no replication has one."""
import contextlib
import re
from collections import defaultdict, deque
from collections.abc import Iterable, Iterator

import psycopg2

from . import catalog, session_settings
from .session import Session
from .text import quoted

Pins = dict[int, tuple[str, str]]  # by the function's number: its name, and the search path that it gets

FUNCTIONS = f"""
SELECT p.oid, p.oid::regprocedure::text, nspname::text, prosrc FROM {catalog.ROUTINES}
AND prolang IN (SELECT oid FROM pg_language WHERE lanpltrusted) AND coalesce(proconfig::text, '') !~ 'search_path='"""
WITH_NAMESAKES = """SELECT oid FROM pg_proc p WHERE oid >= 16384 AND EXISTS (SELECT FROM pg_proc other
  WHERE (other.proname, other.proargtypes) = (p.proname, p.proargtypes) AND other.oid <> p.oid)"""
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
    return {name.replace('""', '"') or word.lower() for name, word in words} | set(re.findall(r"[-+*/<>=~!@#%^&|`?]+", body))


class Functions:
    """Those that need a search path. It reads the catalogs once, and then answers for any path."""

    def __init__(self, source: Session) -> None:
        called = [(oid, must_be_immutable) for oid, must_be_immutable in source.rows(CALLED)]
        self._functions = {oid: (name, schema, body) for oid, name, schema, body in source.rows(FUNCTIONS)} if called else {}
        self._calls: dict[str | int, list[int]] = defaultdict(list)
        for caller, oid in source.rows(CALLS) + source.rows(PARSED_CALLS) if self._functions else []:
            self._calls[caller].append(oid)
        self._callees: dict[int, list[int]] = {}
        self._judged_by_body = set(source.column(JUDGED_BY_BODY)) if self._functions else set()
        self._with_namesakes = set(source.column(WITH_NAMESAKES)) if self._functions else set()
        reached = self._reached(called)
        schemas_of: dict[str, set[str]] = defaultdict(set)
        for name, schema in source.rows(NAMES) if reached else []:
            schemas_of[name].add(schema)
        # For each function, the schemas that have one of the bare names in its body.
        self._schemas = {oid: schemas for oid in sorted(reached)
                         if (schemas := {schema for word in self.bare_names(oid) for schema in schemas_of[word]})}

    def _called_by(self, oid: int) -> list[int]:
        if oid not in self._callees:
            words = unqualified(self._functions[oid][2].replace(".", " "))
            self._callees[oid] = self._calls[oid] + [each for word in sorted(words) for each in self._calls[word]]
        return self._callees[oid]

    def _reached(self, called: Iterable[tuple[int, bool]]) -> list[int]:
        """Those without a search path, also if they are called by way of each other. A caller stands before what it calls."""
        waiting = deque(called)
        seen: dict[tuple[int, bool], None] = {}
        while waiting:
            oid, must_be_immutable = waiting.popleft()
            is_inlined = must_be_immutable and oid in self._judged_by_body
            if oid in self._functions and (oid, is_inlined) not in seen:
                seen[oid, is_inlined] = None
                waiting += [(each, is_inlined) for each in self._called_by(oid)]
        return [oid for oid, _ in seen if (oid, True) not in seen]

    def bare_names(self, oid: int) -> set[str]:
        return unqualified(self._functions[oid][2])

    def pins(self, search_path: str, called: Iterable[int] | None = None) -> Pins:
        """With `called`, only for these functions and for what they call."""
        listed = [name.replace('""', '"') or word.lower() for name, word in re.findall(r'"((?:[^"]|"")+)"|([^,\s]+)', search_path)]
        listed = [name for name in listed if name != "$user"]
        found = {}
        for oid in self._schemas if called is None else self._reached((each, False) for each in called):
            if oid in self._schemas:
                function, home, _ = self._functions[oid]
                others = self._schemas[oid] - {*listed}
                own = [home] if home in others else []
                # With one schema for each tenant, all have the same names, and each client sets the path to its tenant's schema.
                likely = own + listed if oid in self._with_namesakes else listed + own
                found[oid] = function, ", ".join(map(quoted, [*likely, *sorted(others - {home})]))
        return found


def readable_functions(session: Session) -> Functions | None:
    """In SQL_ASCII, a function may be no text."""
    with contextlib.suppress(psycopg2.DataError, UnicodeError), session.transaction():
        return Functions(session)
    return None


def path_of_owner(session: Session) -> str:
    return session.value(session_settings.OF_OWNER, "search_path") or "public"


def of_database(session: Session) -> Pins:
    """For the search path of the database's owner."""
    functions = readable_functions(session)
    return functions.pins(path_of_owner(session)) if functions else {}


def pin(session: Session, pins: Iterable[tuple[str, str]]) -> None:
    for function, path in pins:
        session.rows(f"ALTER ROUTINE {function} SET search_path = {path}")


@contextlib.contextmanager
def temporarily(session: Session) -> Iterator[None]:
    """If the block fails, the caller must drop the database."""
    pins = of_database(session).values()
    pin(session, pins)
    yield
    for function, _ in pins:
        session.rows(f"ALTER ROUTINE {function} RESET search_path")
