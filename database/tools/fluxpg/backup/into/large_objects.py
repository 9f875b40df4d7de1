"""The large objects that rows refer to. They are not part of a row, so they do not come back with it."""
import itertools
from collections.abc import Iterator

from ...common.session import Session
from .matching import Column

PIECE = 4 << 20
# The statements that give a copy the same owner, comment and grants.
PROPERTIES = """
SELECT format('ALTER LARGE OBJECT %%s OWNER TO %%s; COMMENT ON LARGE OBJECT %%1$s IS %%3$L', oid, lomowner::regrole,
              obj_description(oid, 'pg_largeobject')) || coalesce((
  SELECT string_agg(format('; GRANT %%s ON LARGE OBJECT %%s TO %%s %%s', privilege_type, oid,
                           CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END,
                           CASE WHEN is_grantable THEN 'WITH GRANT OPTION' END), '') FROM aclexplode(lomacl) WHERE grantee <> lomowner), '')
FROM pg_largeobject_metadata WHERE oid = %s::oid"""


def referred_to(session: Session, rows: str, columns: list[Column]) -> set[int]:
    """`rows` is a FROM clause. A number need not be that of a large object."""
    values = [f"unnest({each.name}::oid[])" if each.is_array else f"{each.name}::oid" for each in columns if each.has_oids]
    return {number for value in values for number in session.column(f"SELECT DISTINCT {value} FROM {rows}") if number}


def existing(session: Session, numbers: set[int]) -> set[int]:
    return set(session.column("SELECT oid FROM pg_largeobject_metadata WHERE oid = ANY (%s::oid[])", list(numbers)))


def _pieces(session: Session, number: int) -> Iterator[bytes]:
    for start in itertools.count(0, PIECE):
        if not (piece := bytes(session.value("SELECT lo_get(%s::oid, %s, %s)", number, start, PIECE))):
            return
        yield piece


def are_equal(earlier: Session, present: Session, number: int) -> bool:
    return all(one == other for one, other in itertools.zip_longest(_pieces(earlier, number), _pieces(present, number)))


def copy(earlier: Session, present: Session, number: int) -> None:
    present.rows("SELECT lo_create(%s::oid)", number)
    for index, piece in enumerate(_pieces(earlier, number)):
        present.rows("SELECT lo_put(%s::oid, %s, %s)", number, index * PIECE, piece)
    present.rows(earlier.value(PROPERTIES, number))
