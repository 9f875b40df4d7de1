"""Computes materialized views here. PostgreSQL has no way to load their rows."""
from collections.abc import Collection

import psycopg2

from ..common import catalog
from ..common.session import Session
from .errors import first_error

# Each comes after those that it reads, also by way of plain views.
IN_ORDER = f"""
WITH RECURSIVE reads AS (SELECT DISTINCT ev_class reader, refobjid source FROM pg_rewrite r JOIN pg_depend ON objid = r.oid
    AND classid = 'pg_rewrite'::regclass AND refclassid = 'pg_class'::regclass WHERE ev_type = '1' AND ev_class <> refobjid),
  needs (reader, source) AS (SELECT oid, oid FROM pg_class WHERE relkind = 'm'
    UNION SELECT needs.reader, reads.source FROM needs JOIN reads ON reads.reader = needs.source)
SELECT {catalog.NAME} FROM (SELECT reader, count(*) needed FROM needs GROUP BY 1) counted, {catalog.RELATIONS} AND c.oid = reader
ORDER BY needed, c.oid"""
OF_DATABASE = ("timezone", "datestyle", "intervalstyle", "bytea_output", "lc_monetary", "extra_float_digits", "row_security", "search_path")


def refresh(target: Session, names: Collection[str]) -> dict[str, psycopg2.Error]:
    """With the settings of the database, as its application would. Returns the errors."""
    errors = {}
    for name in target.column(IN_ORDER) if names else ():
        if name in names and (error := target.attempt("".join(f"SET LOCAL {setting} TO DEFAULT; " for setting in OF_DATABASE)
                                                      + f"REFRESH MATERIALIZED VIEW {name}")):
            errors[name] = error
    return errors


def notes(errors: dict[str, psycopg2.Error]) -> list[str]:
    return [f"The materialized view {name} cannot be computed here ({first_error(str(error))}). Remove the cause, and refresh it."
            for name, error in errors.items()]
