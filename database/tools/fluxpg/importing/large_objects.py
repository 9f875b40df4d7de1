"""Compares large objects with the source's, and copies those that differ. No query reads more than a piece of one."""
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from ..common import catalog
from ..common.session import Session
from .tables import Pair

PIECE = 4 << 20
DESCRIBED = f"""
WITH RECURSIVE piece (id, start, size, digest) AS (
  SELECT oid, -{PIECE}::bigint, {PIECE}, '' FROM pg_largeobject_metadata
  UNION ALL SELECT id, start + {PIECE}, length(bytes), md5(digest || md5(bytes))
  FROM piece, LATERAL (SELECT lo_get(id, start + {PIECE}, {PIECE}) OFFSET 0) next (bytes) WHERE size = {PIECE})
SELECT id, start + size, digest, obj_description(id, 'pg_largeobject'), pg_get_userbyid(lomowner),
  ARRAY(SELECT ARRAY[privilege_type, CASE grantee WHEN 0 THEN '' ELSE pg_get_userbyid(grantee)::text END, is_grantable::text]
        FROM aclexplode(lomacl) WHERE grantee <> lomowner)
FROM piece JOIN pg_largeobject_metadata m ON m.oid = id WHERE size < {PIECE}"""


def _described(session: Session, renamed: dict[str, str]) -> dict[int, tuple[Any, ...]]:
    return {oid: (*contents, renamed.get(owner, owner), sorted({(right, renamed.get(role, role), more) for right, role, more in rights}))
            for oid, *contents, owner, rights in session.rows(DESCRIBED)}


def version(origin: Session) -> str:
    """Changes with each write. Only a superuser can tell that without reading all contents."""
    if not origin.value("SELECT has_table_privilege('pg_largeobject', 'SELECT')"):
        return str(sorted(_described(origin, {}).items()))
    comments = "pg_description WHERE classoid = 'pg_largeobject'::regclass"
    return str([origin.value(catalog.row_versions(name)) for name in ("pg_largeobject", "pg_largeobject_metadata", comments)])


def equalize(pair: Pair, renamed: dict[str, str]) -> tuple[int, int]:
    """Returns how many there are, and how many had changed. Each has a transaction of its own here."""
    origin, target = pair.origin, pair.target
    with ThreadPoolExecutor(1) as thread:
        described = thread.submit(_described, origin, renamed)
        ours, theirs = _described(target, {}), described.result()
    changed = [oid for oid in theirs.keys() | ours.keys() if theirs.get(oid) != ours.get(oid)]
    for oid in changed:
        with target.transaction():
            if oid in ours:
                target.rows("SELECT lo_unlink(%s::oid)", oid)
            if oid not in theirs:
                continue
            size, _, comment, owner, rights = theirs[oid]
            target.rows(f"SELECT lo_create({oid}::oid); ALTER LARGE OBJECT {oid} OWNER TO {target.identifier(owner)}")
            for start in range(0, size, PIECE):
                target.rows("SELECT lo_put(%s::oid, %s, %s)", oid, start, origin.value("SELECT lo_get(%s::oid, %s, %s)", oid, start, PIECE))
            target.rows(f"COMMENT ON LARGE OBJECT {oid} IS %s", comment)
            for right, role, may_grant in rights:
                target.rows(f"GRANT {right} ON LARGE OBJECT {oid} TO {target.identifier(role) if role else 'PUBLIC'}"
                            + " WITH GRANT OPTION" * (may_grant == "true"))
    return len(theirs), len(changed)
