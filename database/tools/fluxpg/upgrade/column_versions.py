"""Guards an upgrade to a release that is older than the running one, and lacks its versions of columns.

PostgreSQL 17.12 gives each column a version, and stamps composite values with it: see its src/backend/catalog/README.attver.md. 18.6
cannot keep these versions. That harms only stored composite values: a later release would find their stamps wrong, and refuse to read them.
"""
import subprocess

from ..common import majors
from ..common.errors import Failed
from ..common.text import quoted
from .servers import Server

SETTING = "composite_type_mismatch"  # came with the versions
STORED_COMPOSITES = """
WITH RECURSIVE parts (whole, part) AS (
  SELECT oid, greatest(typelem, typbasetype) FROM pg_type
  UNION ALL SELECT unnest(ARRAY[rngtypid, rngmultitypid]), rngsubtype FROM pg_range
), composites (type) AS (
  SELECT oid FROM pg_type WHERE typtype = 'c' UNION SELECT whole FROM parts JOIN composites ON part = type
)
SELECT format('%s.%I', attrelid::regclass, attname) FROM pg_attribute JOIN composites ON type = atttypid JOIN pg_class c ON c.oid = attrelid
WHERE attrelid >= 16384 AND relkind IN ('r', 'm', 'i') AND relpersistence <> 't' ORDER BY 1"""


def _has_versions(major: int) -> bool:
    """The server reads its command line from the left, and refuses an unknown setting before it looks for data."""
    words = [f"{majors.programs(major)}/postgres", f"--{SETTING}=error", "-C", "port", "-D", "/nonexistent"]
    return SETTING not in subprocess.run(words, capture_output=True, text=True).stderr


def require_none_needed(server: Server, old: int, new: int) -> None:
    if _has_versions(new) or not _has_versions(old):
        return
    for database, session in server.databases():
        if columns := session.column(STORED_COMPOSITES):
            raise Failed(f"the database {quoted(database)} stores composite values in {', '.join(columns[:8])}, which this image's "
                         f"PostgreSQL {new} is too old to take over; use an image with a later release of {new}, or another type there")
