"""What pg_upgrade leaves to do in the new server: extensions, some indexes, and statistics."""
from ..common.errors import Failed
from ..common.session import Session, identifier
from . import programs
from .servers import Server

OUTDATED = """SELECT extname FROM pg_extension JOIN pg_available_extensions ON name = extname
              WHERE extversion <> default_version ORDER BY pg_extension.oid"""
# From 18 on, full-text search and pg_trgm fold case with the database's provider, and no longer with the C library. Each major also has
# a newer Unicode, on which normalize() and the builtin provider's idea of a letter depend.
STALE_INDEXES = r"""
SELECT indexrelid::regclass::text, pg_relation_size(indexrelid)
FROM pg_index JOIN pg_class c ON c.oid = indexrelid, pg_database d,
     LATERAL (SELECT concat(indexprs, indpred)) expressions (tree),
     LATERAL (SELECT string_agg(CASE WHEN p.oid >= 16384 THEN 'of_user' ELSE proname END, ' ')
              FROM regexp_matches(tree, 'funcid (\d+)', 'g') called JOIN pg_proc p ON p.oid = called[1]::oid) functions (calls)
WHERE datname = current_database() AND indexrelid >= 16384 AND relkind = 'i' AND relpersistence <> 't' AND indisvalid AND (
  datlocprovider <> 'c' AND (calls ~ 'to_tsvector' OR EXISTS (
    SELECT FROM pg_opclass o WHERE o.oid = ANY (indclass) AND (opcname ~ '_trgm_ops$' OR opcname = 'tsvector_ops' AND calls ~ 'of_user')))
  OR calls ~ 'normalize|unicode_'
  OR calls ~ 'lower|upper|initcap|regex|iclike|icnlike|substring' AND (datlocprovider = 'b' AND datlocale <> 'C' OR EXISTS (
    SELECT FROM pg_collation l WHERE collprovider = 'b' AND colllocale <> 'C' AND tree ~ ('inputcollid ' || l.oid || '\M'))))"""


def _require(session: Session, statement: str, database: str, cure: str) -> None:
    if error := session.attempt(statement):
        raise Failed(f"{statement} fails on PostgreSQL {session.major} in the database {identifier(database)} "
                     f"({programs.reason(error.pgerror or '')}); {cure}")


def finish(server: Server, major: int) -> None:
    for database, session in server.databases():
        for name in session.column(OUTDATED):
            _require(session, f"ALTER EXTENSION {identifier(name)} UPDATE", database, "drop what is in its way, or the extension")
        for index, _ in session.rows(STALE_INDEXES):
            _require(session, f"REINDEX INDEX {index}", database, "drop the index, and create it again after the upgrade")
    # Statistics on an expression can fail on a single row. They did so before, too, so that is no reason to go back.
    words = ["vacuumdb", *server.arguments(), "--all", "--analyze-only", "--missing-stats-only", programs.jobs()]
    programs.warn("some tables have no statistics, so run ANALYZE", programs.run(major, words))
