"""Finds the indexes that a new major may read in another way. Those are all but the ones that are known to be unaffected.

Each major has a newer Unicode and newer stemmers, and 18 folds case in another way in full-text search, pg_trgm and ltree. The order
of text stays, because both majors use the same C library and ICU.
"""
import re
from typing import NamedTuple

from ..common.session import Session

# These compare numbers or bytes, or call PostgreSQL's own comparisons.
EXTENSIONS = "'vector', 'btree_gin', 'btree_gist', 'cube', 'hstore', 'intarray'"


def _known(catalog: str) -> str:
    return (f"SELECT oid FROM {catalog} WHERE oid < 16384 UNION SELECT objid FROM pg_depend JOIN pg_extension e ON e.oid = refobjid "
            f"WHERE classid = '{catalog}'::regclass AND deptype = 'e' AND extname IN ({EXTENSIONS})")


# An array or a record is compared as its parts are.
TYPES = f"""
WITH RECURSIVE known (id) AS (SELECT oid FROM pg_type WHERE typtype = 'e' OR typtype <> 'p' AND oid IN ({_known('pg_type')})
  UNION SELECT oid FROM pg_type JOIN known ON id = greatest(typelem, typbasetype)) TABLE known"""
# Comparisons, functions that get no text, and some that only pass text on.
FUNCTIONS = f"""
SELECT oid FROM pg_proc WHERE oid = ANY (%s::oid[]) AND oid IN ({_known('pg_proc')}) AND (proleakproof OR oid >= 16384
  OR proname ~ '^(jsonb?_(object_field|array_element|extract_path)(_text)?|jsonb_exists|textcat|left|right|enum_(eq|ne))$'
  OR NOT EXISTS (SELECT FROM pg_type t WHERE t.oid = ANY (proargtypes) AND typcategory NOT IN ('B', 'D', 'N', 'T', 'V')))"""
CASE_FUNCTIONS = "SELECT unnest('{lower(text), upper(text)}'::regprocedure[])::oid"
# They fold case by PostgreSQL's own tables.
OWN_COLLATIONS = """SELECT c.oid FROM pg_collation c, pg_database WHERE datname = current_database()
AND 'b' = CASE collprovider WHEN 'd' THEN datlocprovider ELSE collprovider END"""
NODES = {"VAR", "CONST", "FUNCEXPR", "OPEXPR", "SCALARARRAYOPEXPR", "BOOLEXPR", "NULLTEST", "BOOLEANTEST", "RELABELTYPE", "COALESCEEXPR",
         "ARRAYEXPR", "COLLATEEXPR", "CASEEXPR", "CASEWHEN", "ARRAYCOERCEEXPR", "CASETESTEXPR"}
# Rebuilding an index reads its whole table.
INDEXES = """
SELECT indexrelid::regclass::text, coalesce(pg_relation_size(indexrelid), 0), coalesce(pg_relation_size(indrelid), 0), indclass::oid[],
       ARRAY(SELECT atttypid FROM pg_attribute WHERE attrelid = indrelid AND attnum = ANY (indkey[:indnkeyatts - 1])),
       concat(indexprs, indpred), indrelid, amname
FROM pg_index JOIN pg_class c ON c.oid = indexrelid JOIN pg_am a ON a.oid = relam
WHERE indexrelid >= 16384 AND relkind = 'i' AND relpersistence <> 't' AND indisvalid ORDER BY indexrelid"""


class Index(NamedTuple):
    name: str
    size: int
    size_of_table: int
    table: int
    method: str
    users_functions: list[int]


def _numbers(field: str, tree: str) -> set[int]:
    return set(map(int, re.findall(rf"{field} (\d+)", tree)))


class Known:
    """What a new major computes as the old one does. A tree is an expression as the catalogs store it."""

    def __init__(self, session: Session) -> None:
        self.session = session
        self.types = set(session.column(TYPES))
        self.case_functions = set(session.column(CASE_FUNCTIONS))
        self.own_collations = set(session.column(OWN_COLLATIONS))

    def other_functions(self, tree: str) -> set[int]:
        if called := _numbers("funcid", tree) - {0}:
            called -= set(self.session.column(FUNCTIONS, list(called)))
        if not _numbers("inputcollid", tree) & self.own_collations:
            called -= self.case_functions
        return called

    def has_types_and_nodes(self, tree: str) -> bool:
        return _numbers("(?:var|const|result)type", tree) <= self.types and set(re.findall(r"{(\w+)", tree)) <= NODES


def stale(session: Session) -> list[Index]:
    rows = session.rows(INDEXES)
    if not rows:
        return []
    known = Known(session)
    classes = set(session.column(_known("pg_opclass")))
    found = []
    for name, size, size_of_table, its_classes, its_types, tree, table, method in rows:
        called = known.other_functions(tree)
        if called or not known.has_types_and_nodes(tree) or not set(its_types) <= known.types or not set(its_classes) <= classes:
            found.append(Index(name, size, size_of_table, table, method, sorted(oid for oid in called if oid >= 16384)))
    return found
