"""Computes the keys of indexes from the real rows, as a rebuild would, because the rehearsal's copy has no rows.

A rebuild runs as the table's owner. The database's code could undo a SET ROLE, but it cannot leave a SECURITY DEFINER function. Only the
primary can create such a function, so the keys are computed there, in a transaction that is rolled back.
"""
import psycopg2
from psycopg2.errorcodes import INSUFFICIENT_PRIVILEGE

from ..common.errors import Failed
from ..common.session import Session
from ..common.text import quoted, some
from . import indexes, programs
from .servers import Server
from .writers import Writer, Writers

PARTS = """
SELECT (SELECT string_agg(pg_get_indexdef(indexrelid, n, false), ', ') FROM generate_series(1, indnkeyatts) n),
       format('FROM ONLY %%s WHERE (%%s)', indrelid::regclass, coalesce(pg_get_expr(indpred, indrelid), 'true')),
       indisunique, rolname::text, rolsuper
FROM pg_index JOIN pg_class t ON t.oid = indrelid JOIN pg_roles r ON r.oid = relowner
WHERE indexrelid = %s::regclass AND relpersistence = 'p' AND relispopulated"""
# A rebuild needs no privilege to read the table or to look up the names in the index's definition. So a superuser's view does both.
AS_OWNER = """
CREATE TEMPORARY VIEW keys (result) AS {query};
GRANT SELECT ON pg_temp.keys TO {owner};
CREATE FUNCTION pg_temp.compute() RETURNS text SECURITY DEFINER RETURN (SELECT result::text FROM pg_temp.keys);
ALTER FUNCTION pg_temp.compute() OWNER TO {owner};
GRANT EXECUTE ON FUNCTION pg_temp.compute() TO {owner}"""
# The index itself would answer with the keys that it has stored.
WITHOUT_INDEXES = {"enable_seqscan": "on", "enable_indexscan": "off", "enable_indexonlyscan": "off", "enable_bitmapscan": "off"}
# The text of a value can differ with the settings although the value is the same. But some types have no binary form.
FORMS = ("record_send(ROW(ctid, {keys}))", "ROW(ctid, {keys})::text")

Result = str | psycopg2.Error


def _result(session: Session, writer: Writer, usual_paths: list[str]) -> Result:
    # The live functions cannot be pinned, so one path stands for all. The planner may also call the functions of other indexes.
    paths = dict.fromkeys(["pg_catalog", *(path for _, path in writer.pins.values()), *usual_paths, "pg_temp"])
    with session.rolled_back():
        session.rows("DISCARD PLANS")  # PL/pgSQL keeps the constants that it has read with the previous settings
        session.configure(writer.settings | WITHOUT_INDEXES | {"search_path": ", ".join(paths)})
        try:
            return str(session.value("SELECT pg_temp.compute()"))
        except psycopg2.Error as error:
            if session.connection.closed:
                raise
            return error


def _results(session: Session, query: str, owner: str, candidates: list[Writer], usual_paths: list[str]) -> list[Result]:
    """One for each candidate, all from the same rows."""
    with session.rolled_back("ISOLATION LEVEL REPEATABLE READ"):
        session.rows(AS_OWNER.format(query=query, owner=session.identifier(owner)))
        session.rows("SET TRANSACTION READ ONLY")
        return [_result(session, writer, usual_paths) for writer in candidates]


def _disagreement(session: Session, index: indexes.Index, first: Writer, other: Writer) -> str:
    names = [name for name, value in first.settings.items() if value != other.settings[name]]
    names += ["search_path"] if first.pins != other.pins else []
    functions = session.column("SELECT unnest(%s::oid[])::regprocedure::text", index.users_functions)
    function = functions[0] if len(functions) == 1 else "..."
    return (f"the roles {quoted(first.role)} and {quoted(other.role)} can write its table, and get different keys because of "
            f"their settings of {some(names)}; give {some(functions)} the right value with ALTER FUNCTION {function} SET {names[0]} = ..., "
            "or drop the index")


def _fault(session: Session, index: indexes.Index, candidates: list[Writer], usual_paths: list[str]) -> str:
    """Why the index cannot be rebuilt, and the cure. Empty if it can."""
    parts = session.rows(PARTS, index.name)
    if not parts:
        return ""
    keys, rows, is_unique, owner, is_superuser = parts[0]
    for form in FORMS if len(candidates) > 1 else ():
        digest = f"SELECT sum(hashtextextended(md5({form.format(keys=keys)}), 0)) {rows}"
        results = _results(session, digest, owner, candidates, usual_paths)
        if any(isinstance(result, str) for result in results):
            for other, result in zip(candidates[1:], results[1:]):
                if result != results[0] and str in (type(result), type(results[0])):
                    return _disagreement(session, index, candidates[0], other)
            break

    query = (f"SELECT EXISTS (SELECT {rows} AND num_nulls({keys}) = 0 GROUP BY {keys} HAVING count(*) > 1)" if is_unique
             else f"SELECT sum(num_nulls({keys})) {rows}")
    result, = _results(session, query, owner, candidates[:1], usual_paths)
    if isinstance(result, str):
        return "two rows have the same key; correct its function, or drop the index" if result == "true" else ""
    # See owners_rights.c for the table of a superuser.
    role = "the owner of its function" if is_superuser else f"the table's owner {quoted(owner)}"
    cure = f"GRANT that privilege to {role}" if result.pgcode == INSUFFICIENT_PRIVILEGE else "correct its function"
    return f"its keys cannot be computed as {role} ({programs.reason(result.pgerror or '')}); {cure}, or drop the index"


def require_computable(primary: Server) -> None:
    for database, session in primary.databases():
        stale = [index for index in indexes.stale(session) if index.users_functions]
        if not stale:
            continue
        writers = Writers(session)
        usual_paths = list(dict.fromkeys(path for _, path in writers.usual_pins.values()))
        for index in stale:
            if fault := _fault(session, index, writers.of(index), usual_paths):
                raise Failed(f"the index {index.name} in the database {quoted(database)} cannot be rebuilt: {fault}")
