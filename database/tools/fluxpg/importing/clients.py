"""The source's other clients, whose later writes would stay behind."""
import time

from ..common.errors import Failed
from ..common.session import Session
from ..common.text import some

LEAVING = 2  # seconds in which the sessions of a stopped application end
READ_ONLY = "default_transaction_read_only"
# An ordinary role sees neither the kind nor the address of another role's session.
OTHERS = """
FROM pg_stat_activity WHERE datname = current_database() AND usesysid IS NOT NULL AND pid <> pg_backend_pid()
AND (application_name, usename) <> ('fluxpg-import', session_user) AND coalesce(backend_type, 'client backend') ~ '^(client|logical)'
AND pid NOT IN (SELECT active_pid FROM pg_replication_slots WHERE active)"""
NAMED = f"""SELECT concat(usename, ' from ' || host(client_addr), ' with ' || nullif(application_name, ''), ' (', count(*), ')') {OTHERS}
GROUP BY usename, client_addr, application_name ORDER BY 1"""
PROTECTED = f"""SELECT DISTINCT usename {OTHERS} AND current_setting('is_superuser') = 'off'
AND (usesysid IN (SELECT oid FROM pg_roles WHERE rolsuper)
     OR NOT pg_has_role(usesysid, 'USAGE') AND NOT pg_has_role('pg_signal_backend', 'USAGE'))"""
PREPARED = "SELECT gid FROM pg_prepared_xacts WHERE database = current_database() AND prepared < now() - interval '10s'"
STORED = f"""SELECT setrole::regrole::text, split_part(setting, '=', 2) FROM pg_db_role_setting, unnest(setconfig) setting
WHERE setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database())) AND starts_with(setting, '{READ_ONLY}=')"""


def require_none(origin: Session) -> None:
    end = time.monotonic() + LEAVING
    while clients := origin.column(NAMED):
        if time.monotonic() > end:
            raise Failed(f"the source may be still written to, because other clients are connected: {some(clients)}. Stop them, or add "
                         "--end-clients to make the source read-only and end them, or --ignore-clients if they only read")
        time.sleep(0.05)


def require_rights(origin: Session) -> None:
    if not origin.value("SELECT pg_has_role(datdba, 'USAGE') FROM pg_database WHERE datname = current_database()"):
        raise Failed("the source's user cannot make its database read-only: make it a member of the database's owner")
    if names := origin.column(PREPARED):
        raise Failed(f"the source has the prepared transactions {some(names)}: commit them, or roll them back")
    if roles := origin.column(PROTECTED):
        raise Failed(f"the source's user cannot end the sessions of {some(roles)}: stop them, or GRANT pg_signal_backend to it if they "
                     "are no superusers")
    if roles := origin.column(f"SELECT role FROM ({STORED}) s (role, value) WHERE role <> '-' AND NOT value::bool"):
        raise Failed(f"{some(roles)} would still write to the source: run ALTER ROLE ... RESET {READ_ONLY} there")


def end(origin: Session, condition: str = "true", milliseconds: int = 0) -> None:
    """One by one, because a superuser may have connected, whose session only another one can end."""
    for pid in origin.column(f"SELECT pid {OTHERS} AND {condition}"):
        origin.attempt(f"SELECT pg_terminate_backend({pid}, {milliseconds})")


def notes(origin: Session) -> list[str]:
    names = origin.column(NAMED)
    return [f"These clients are connected to the source: {some(names)}. Stop them, because what they write from now on stays there. "
            "Even a read-only database lets a client write that asks for it, as Go's lib/pq does."] * bool(names)
