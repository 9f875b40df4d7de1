"""What the backups note in the database, as the comment of a role."""
import fcntl
from typing import Any

from .postgres import Server

ROLE = "fluxpg_backups"
# copy: restored, and not yet the repository's writer      seen: it has seen another writer at work
# off: what the restore has turned off, by database   beside: the cluster that it was restored from was alive
# names: finds the subscriptions of `off` again after an upgrade, see activation.py
# settings: the name of a file in the repository, see kept_settings.py
Notes = dict[str, Any]


def read(server: Server) -> Notes:
    with server.session() as session:
        return session.note(ROLE)


def update(server: Server, **changes: Any) -> Notes:
    """None removes an entry."""
    with open(__file__) as lock, server.session() as session:
        fcntl.flock(lock, fcntl.LOCK_EX)  # against a command on the same node
        before = session.note(ROLE)
        notes = {name: value for name, value in {**before, **changes}.items() if value is not None}
        if notes != before:
            session.set_note(ROLE, notes)
    return notes
