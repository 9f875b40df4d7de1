"""The paths in the image, and the settings that set-up-backups has written."""
import json
from pathlib import Path
from typing import NamedTuple

HOME = Path("/var/lib/postgresql")
CHOSEN_DATA = Path("/etc/fluxpg/pgdata")  # the entrypoint writes it
DATA = Path(CHOSEN_DATA.read_text()) if CHOSEN_DATA.exists() else HOME / "data"
WAL = DATA / "pg_wal"
OWN = Path("/etc/pgbackrest/fluxpg.json")
CONF = "/etc/pgbackrest/pgbackrest.conf"
SOURCE = "/etc/pgbackrest/restore.conf"  # the same for RESTORE, which may read the backups of another app
# PGOPTIONS. The session of a backup is idle for hours, and limits in POSTGRES_SETTINGS are meant for the application.
NO_TIMEOUTS = "-c statement_timeout=0 -c idle_session_timeout=0 -c transaction_timeout=0"

RESTORED = "restored"  # in the data of a restored database, two lines: when that was, and how far it went
INCOMPLETE = "restored-incomplete"  # beside it: what that restore lacked


class Settings(NamedTuple):
    app: str
    bin: str  # of PostgreSQL
    port: str
    queue_max: int  # bytes of WAL that may wait for the store
    restore: str = ""
    restore_from: str = ""
    target: str = ""  # the moment that RESTORE names, with its time zone
    every: int = 0  # seconds
    full_every: int = 0
    problem: str = ""  # why the variables are wrong


def load() -> Settings:
    given = {name.replace("-", "_"): value for name, value in json.loads(OWN.read_text()).items()}
    return Settings(**{name: value for name, value in given.items() if name in Settings._fields})
