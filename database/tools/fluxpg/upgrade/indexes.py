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
  OR NOT EXISTS (SELECT FROM pg_type t WHERE t.oid = ANY (proargtypes) AND typcategory NOT IN ('B', 'D', 'N', 'T')))"""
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
       concat(indexprs, indpred)
FROM pg_index JOIN pg_class c ON c.oid = indexrelid
WHERE indexrelid >= 16384 AND relkind = 'i' AND relpersistence <> 't' AND indisvalid ORDER BY indexrelid"""
# Gives a statement that fails if a rebuild would.
COMPUTES = """
SELECT format('DO %%L', '#variable_conflict use_column ' || format(CASE WHEN indisunique
    THEN $$BEGIN PERFORM FROM ONLY %%2$s WHERE %%3$s AND num_nulls(%%1$s) = 0 GROUP BY %%1$s HAVING count(*) > 1;
           IF FOUND THEN RAISE 'two rows have the same key'; END IF; END$$
    ELSE 'BEGIN PERFORM sum(num_nulls(%%s)) FROM ONLY %%s WHERE %%s; END' END,
  (SELECT string_agg(pg_get_indexdef(indexrelid, n, false), ', ') FROM generate_series(1, indnkeyatts) n),
  indrelid::regclass, coalesce(pg_get_expr(indpred, indrelid), 'true')))
FROM pg_index JOIN pg_class t ON t.oid = indrelid WHERE indexrelid = %s::regclass AND relpersistence = 'p' AND relispopulated"""


class Index(NamedTuple):
    name: str
    size: int
    size_of_table: int
    calls_users_code: bool


def stale(session: Session) -> list[Index]:
    def numbers(field: str) -> set[int]:
        return set(map(int, re.findall(rf"{field} (\d+)", tree)))

    rows = session.rows(INDEXES)
    if not rows:
        return []
    classes, types, case_functions, own_collations = (
        set(session.column(query)) for query in (_known("pg_opclass"), TYPES, CASE_FUNCTIONS, OWN_COLLATIONS))
    found = []
    for name, size, size_of_table, its_classes, its_types, tree in rows:
        if called := numbers("funcid") - {0}:
            called -= set(session.column(FUNCTIONS, list(called)))
        if not numbers("inputcollid") & own_collations:
            called -= case_functions
        has_known_values = {*its_types, *numbers("(?:var|const|result)type")} <= types
        if called or not has_known_values or not set(its_classes) <= classes or not set(re.findall(r"{(\w+)", tree)) <= NODES:
            found.append(Index(name, size, size_of_table, max(called, default=0) >= 16384))
    return found
