"""The settings of the application's sessions. Functions that are declared as immutable often depend on them all the same."""
import re

from .session import Session

NAMES = ["TimeZone", "DateStyle", "IntervalStyle", "lc_numeric", "lc_time", "default_text_search_config"]
DEFAULTS = "SELECT name, reset_val FROM pg_settings WHERE name = ANY (%s)"
OF_OWNER = """SELECT substring(entry FROM '=(.*)') FROM pg_db_role_setting, unnest(setconfig) entry, pg_database d
WHERE datname = current_database() AND setdatabase IN (0, d.oid) AND setrole IN (0, datdba) AND lower(split_part(entry, '=', 1)) = lower(%s)
ORDER BY setrole DESC, setdatabase DESC"""
# The last two values matter if our own role has a setting, because that hides the server's value in reset_val.
OF_ROLE = """
WITH stored AS (SELECT setrole, setdatabase, lower(split_part(entry, '=', 1)) AS key, substring(entry FROM '=(.*)') AS value
                FROM pg_db_role_setting, unnest(setconfig) entry, pg_database d
                WHERE datname = current_database() AND setdatabase IN (0, d.oid))
SELECT name, coalesce(
  (SELECT value FROM stored WHERE key = lower(name) AND setrole IN (0, %s) ORDER BY setrole DESC, setdatabase DESC LIMIT 1),
  (SELECT reset_val WHERE NOT EXISTS (SELECT FROM stored WHERE key = lower(name) AND pg_get_userbyid(setrole) = session_user)),
  (SELECT f.setting FROM pg_file_settings f WHERE lower(f.name) = lower(s.name) ORDER BY seqno DESC LIMIT 1),
  boot_val)
FROM pg_settings s WHERE name = ANY (%s)"""


def _usable(source: Session, target: Session) -> dict[str, str]:
    """Those of the source database's owner. The target may lack a locale, for example."""
    found = {name: source.value(OF_OWNER, name) or default for name, default in source.pairs(DEFAULTS, NAMES).items()}
    return {name: value for name, value in found.items() if not target.attempt(f"SET LOCAL {name} = %s", value)}


def of_owner(session: Session) -> dict[str, str]:
    """Has all NAMES, so that it replaces the settings of any other role."""
    return session.pairs(DEFAULTS, NAMES) | _usable(session, session)


def of_role(session: Session, role: int) -> dict[str, str]:
    """All NAMES, as a login of that role gets them. A login ignores a value that the server refuses."""
    found = session.pairs(OF_ROLE, role, NAMES)
    usable = {name: value for name, value in found.items() if not session.attempt(f"SET LOCAL {name} = %s", value)}
    return session.pairs(DEFAULTS, NAMES) | usable


def adopt(session: Session) -> None:
    session.configure(_usable(session, session))


def as_options(source: Session, target: Session) -> str:
    """For PGOPTIONS."""
    return " ".join(f"-c {name}=" + re.sub(r"[\s\\]", r"\\\g<0>", value) for name, value in _usable(source, target).items())
