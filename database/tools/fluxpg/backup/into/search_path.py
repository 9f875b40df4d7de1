"""The search path with which the dump of some tables loads into the live database, whose functions may need one."""
import re
from collections import defaultdict
from typing import NamedTuple

from ...common import pinning
from ...common.loading import SCHEMAS_OF_OPERATORS
from ...common.session import Session
from ...common.text import printable, quoted
from ..errors import Failed

# The functions that a table calls by way of its parts and types. The tables that its foreign keys name are not in the dump.
CALLED = """
WITH RECURSIVE needs (catalog, id, other_catalog, other) AS (
  SELECT classid, objid, refclassid, refobjid FROM pg_depend
  WHERE objid >= 16384 AND (refclassid <> 'pg_class'::regclass OR classid IN ('pg_type'::regclass, 'pg_rewrite'::regclass))
  UNION SELECT refclassid, refobjid, classid, objid FROM pg_depend WHERE objid >= 16384 AND deptype IN ('a', 'i')
  UNION SELECT 'pg_class'::regclass::oid, inhparent, 'pg_class'::regclass::oid, inhrelid FROM pg_inherits),
reached (catalog, id) AS (
  SELECT 'pg_class'::regclass::oid, %s::regclass::oid UNION SELECT other_catalog, other FROM reached JOIN needs USING (catalog, id))
SELECT id FROM reached WHERE catalog = 'pg_proc'::regclass ORDER BY 1"""


class Need(NamedTuple):
    table: str
    path: list[str]  # quoted for SQL
    words: set[str]  # that its functions use without a schema


def _needs(session: Session, tables: list[tuple[str, str]]) -> list[Need]:
    """Of those tables that need a path."""
    functions = pinning.readable_functions(session)
    usual_path = pinning.path_of_owner(session)
    if not functions or not functions.pins(usual_path):
        return []
    needs = []
    for schema, name in tables:
        called = session.column(CALLED, session.identifier(schema, name))
        if pins := functions.pins(usual_path, called):
            path = [each for _, pinned in pins.values() for each in re.findall(r'"(?:[^"]|"")+"|[^,\s]+', pinned)]
            words = {word for oid in pins for word in functions.bare_names(oid)}
            needs.append(Need(f"{schema}.{name}", [quoted(schema), *path], words))
    return needs


def _require_same_meaning(session: Session, needs: list[Need], path: list[str]) -> None:
    """With one schema for each tenant, a path for all tables would give one tenant the functions of another."""
    schemas_of: dict[str, set[str]] = defaultdict(set)
    for name, schema in session.rows(pinning.NAMES):
        schemas_of[name].add(quoted(schema))

    def first(word: str, schemas: list[str]) -> str | None:
        return next((schema for schema in schemas if schema in schemas_of[word]), None)

    for need in needs:
        for word in sorted(need.words):
            if first(word, need.path) != first(word, path):
                raise Failed(f"{printable(need.table)} needs another search path than the other tables, because several schemas have "
                             f"the name {printable(word)}, so extract these tables separately")


def statement(session: Session, tables: list[tuple[str, str]]) -> bytes:
    """Empty if no path is needed. Each table is a schema and a name."""
    needs = _needs(session, tables)
    path = list(dict.fromkeys([need.path[0] for need in needs] + [schema for need in needs for schema in need.path]))
    if needs[1:]:
        _require_same_meaning(session, needs, path)
    if of_operators := session.value(SCHEMAS_OF_OPERATORS + " AND oid >= 16384"):
        path.append(of_operators)
    if not path:
        return b""
    return bytes(session.value("SELECT convert_to(%s, getdatabaseencoding())", f"SET search_path = {', '.join(path)};\n"))
