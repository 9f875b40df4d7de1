"""Lets the code in a database run with its owner's rights, although a superuser loads the rows: see database/extension/owners_rights.c."""
from collections.abc import Mapping

from ..contract import OWNERS_LIBRARY
from .session import Session

OPTION = f"-c session_preload_libraries={OWNERS_LIBRARY}"
OF_EXTENSIONS = "SELECT extname, pg_get_userbyid(extowner) FROM pg_extension WHERE extowner <> 10"
# PostgreSQL has no statement for this. It records no dependency on its first superuser.
GIVE_EXTENSION = """
WITH given AS (UPDATE pg_extension e SET extowner = r.oid FROM pg_roles r WHERE extname = %s AND rolname = %s AND extowner = 10
               RETURNING e.oid AS extension, extowner)
INSERT INTO pg_shdepend SELECT d.oid, 'pg_extension'::regclass, extension, 0, 'pg_authid'::regclass, extowner, 'o'
FROM given, pg_database d WHERE datname = current_database() AND extowner >= 16384"""


def protect(session: Session) -> None:
    """OPTION does the same in PGOPTIONS."""
    session.rows("LOAD %s", OWNERS_LIBRARY)


def give_extensions(session: Session, owners: Mapping[str, str]) -> None:
    """Neither pg_dump nor pg_upgrade keeps their owners, who could then not restore their own dumps."""
    for extension, owner in owners.items():
        session.rows(GIVE_EXTENSION, extension, owner)
