"""What the backups note in the database, as the comment of a role. So it is replicated, and restored to the moment. All can read it."""
import fcntl
import json
from typing import Any

from .postgres import Server

ROLE = "fluxpg_backups"
# copy: restored, and not yet the store's writer      seen: it has seen another writer at work
# off: what the restore has turned off, by database   beside: the cluster that it was restored from was alive
# settings: the name of a file in the store, see kept_settings.py
Notes = dict[str, Any]


def read(server: Server) -> Notes:
    try:
        found = json.loads(server.sql(f"SELECT shobj_description(to_regrole('{ROLE}'), 'pg_authid')") or "{}")
    except ValueError:
        return {}
    return found if isinstance(found, dict) else {}


def update(server: Server, **changes: Any) -> Notes:
    """None removes an entry."""
    with open(__file__) as lock:  # against a command on the same node
        fcntl.flock(lock, fcntl.LOCK_EX)
        before = read(server)
        notes = {name: value for name, value in {**before, **changes}.items() if value is not None}
        if notes != before:
            server.sql(f"BEGIN; SELECT 'CREATE ROLE {ROLE}' WHERE to_regrole('{ROLE}') IS NULL \\gexec\n"
                       f"COMMENT ON ROLE {ROLE} IS :'text'; COMMIT", text=json.dumps(notes))
    return notes
