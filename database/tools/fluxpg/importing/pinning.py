"""Finds functions that work only with a search path, and that a table or an index calls. No restore and no replication has one."""
import re

from ..common.session import Session, identifier
from . import catalog

CALLED = f"""
SELECT p.oid, p.oid::regprocedure::text, prosrc FROM {catalog.ROUTINES}
AND prolang IN (SELECT oid FROM pg_language WHERE lanpltrusted) AND coalesce(proconfig::text, '') !~ 'search_path='
AND p.oid IN (SELECT refobjid FROM pg_depend d WHERE refclassid = 'pg_proc'::regclass AND CASE classid
  WHEN 'pg_class'::regclass THEN true
  WHEN 'pg_constraint'::regclass THEN true
  WHEN 'pg_attrdef'::regclass THEN EXISTS (SELECT FROM pg_attrdef a JOIN pg_attribute ON (attrelid, attnum) = (adrelid, adnum)
                                           WHERE a.oid = objid AND attgenerated <> '')
  WHEN 'pg_rewrite'::regclass THEN EXISTS (SELECT FROM pg_rewrite r JOIN pg_class v ON v.oid = ev_class
                                           WHERE r.oid = objid AND relkind = 'm') END) ORDER BY 1"""
NAMES = f"""
SELECT name::text, nspname::text FROM (SELECT proname, pronamespace FROM pg_proc UNION SELECT typname, typnamespace FROM pg_type
  UNION SELECT relname, relnamespace FROM pg_class UNION SELECT oprname, oprnamespace FROM pg_operator
  WHERE oprname NOT IN (SELECT oprname FROM pg_operator WHERE oprnamespace = 11)
  UNION SELECT cfgname, cfgnamespace FROM pg_ts_config UNION SELECT dictname, dictnamespace FROM pg_ts_dict) named (name, schema)
JOIN pg_namespace n ON n.oid = schema WHERE {catalog.USERS}"""


def unqualified(body: str) -> set[str]:
    words = re.findall(r'(?<![.\w"])(?:"((?:[^"]|"")+)"|(\w+))(?![\w"]|\s*\.)', body)
    return {quoted.replace('""', '"') or word.lower() for quoted, word in words} | set(re.findall(r"[-+*/<>=~!@#%^&|`?]+", body))


def needed(source: Session, search_path: str) -> dict[int, tuple[str, str]]:
    """By the function's number: its name, and the search path that it gets."""
    functions = source.rows(CALLED)
    names = source.rows(NAMES) if functions else []
    listed = [quoted.replace('""', '"') or word.lower() for quoted, word in re.findall(r'"((?:[^"]|"")+)"|([^,\s]+)', search_path)]
    found = {}
    for oid, function, body in functions:
        words = unqualified(body)
        if schemas := {schema for name, schema in names if name in words}:
            found[oid] = function, ", ".join(map(identifier, [*(name for name in listed if name != "$user"), *sorted(schemas - {*listed})]))
    return found
