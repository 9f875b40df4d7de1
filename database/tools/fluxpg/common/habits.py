"""The settings of the application's sessions. Functions that are declared as immutable often depend on them all the same."""
import re

from .session import Session, literal

NAMES = ["TimeZone", "DateStyle", "IntervalStyle", "lc_numeric", "lc_time", "default_text_search_config"]
DEFAULTS = "SELECT name, reset_val FROM pg_settings WHERE name = ANY (%s)"
OF_OWNER = """SELECT substring(entry FROM '=(.*)') FROM pg_db_role_setting, unnest(setconfig) entry, pg_database d
WHERE datname = current_database() AND setdatabase IN (0, d.oid) AND setrole IN (0, datdba) AND lower(split_part(entry, '=', 1)) = lower(%s)
ORDER BY setrole DESC, setdatabase DESC"""


def _usable(source: Session, target: Session) -> dict[str, str]:
    """Those of the source database's owner. The target may lack a locale, for example."""
    found = {name: source.value(OF_OWNER, name) or default for name, default in source.pairs(DEFAULTS, NAMES).items()}
    return {name: value for name, value in found.items() if not target.attempt(f"SET LOCAL {name} = {literal(value)}")}


def adopt(session: Session) -> None:
    session.configure(_usable(session, session))


def as_options(source: Session, target: Session) -> str:
    """For PGOPTIONS."""
    return " ".join(f"-c {name}=" + re.sub(r"[\s\\]", r"\\\g<0>", value) for name, value in _usable(source, target).items())
