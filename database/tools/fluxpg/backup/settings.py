"""The paths in the image, and the settings that set_up.py has written."""
import json
import os
from pathlib import Path
from typing import NamedTuple

from .. import contract
from ..common import fields
from ..data_directory import IN_USE, VOLUME

HOME = Path(contract.POSTGRES_HOME)
DATA = Path(IN_USE.read_text()) if IN_USE.exists() else VOLUME
WAL = DATA / "pg_wal"
OWN = Path(contract.BACKUP_SETTINGS)
CONF = "/etc/pgbackrest/pgbackrest.conf"
SOURCE = "/etc/pgbackrest/restore.conf"  # the same for RESTORE, which may read the backups of another app
AS_OF = "/etc/pgbackrest/as-of.conf"  # SOURCE at the time of RESTORE_AS_OF. The watch on the writer must see the present
KEY_FROM = "# The key comes from "  # a comment in each, which ends with the name of a variable

RESTORED = contract.RESTORED  # in the data of a restored database, two lines: when that was, and how far it went
INCOMPLETE = "restored-incomplete"  # beside it: what that restore lacked
SUBSCRIPTION_GAP = "restored-subscriptions"  # and what its subscriptions lack

# For PGOPTIONS. The session of a backup is idle for hours, and limits in POSTGRES_SETTINGS are meant for the application.
NO_TIMEOUTS = "-c statement_timeout=0 -c idle_session_timeout=0 -c transaction_timeout=0"


class Retention(NamedTuple):
    """What pgBackRest's options repo1-retention-... mean. 0: no limit."""
    full: int = 4
    days: int = 0  # so long, even if that takes more full backups
    diff: int = 0
    archive: int = 0  # WAL is kept only since so many backups of `archive_type`
    archive_type: str = "full"


class Settings(NamedTuple):
    app: str
    port: str
    restore: str = ""
    restore_from: str = ""
    target: str = ""  # the moment that RESTORE names, with its time zone
    every: int = 0  # seconds
    full_every: int = 0
    problem: str = ""  # why the variables are wrong
    verify_every: int = 7 * 86400
    retention: Retention = Retention()
    database: str = ""  # POSTGRES_DB
    on_flux: bool = False
    restore_problem: str = ""  # why RESTORE is wrong
    imports: bool = False  # IMPORT_FROM is set
    as_of: str = ""  # the moment that RESTORE_AS_OF names

    @property
    def restore_point(self) -> str:
        """Names a restore to a time, however that was written."""
        moments = " ".join(filter(None, (self.target, self.as_of and f"as of {self.as_of}")))
        return moments and f"{moments} {self.restore_from}".strip()


def forget_variables_of_clients() -> None:
    """Those of the container are meant for its user's clients."""
    for name in [name for name in os.environ if name.startswith("PG") and not name.startswith("PGBACKREST_")]:
        del os.environ[name]


def load() -> Settings:
    """Also sets what pgBackRest reads from the environment."""
    given = {name.replace("-", "_"): value for name, value in json.loads(OWN.read_text()).items()}
    given["retention"] = Retention(**given.get("retention", {}))
    own = fields.known(Settings, given)
    forget_variables_of_clients()
    os.environ.update(given.get("environment", {}), PGOPTIONS=NO_TIMEOUTS)
    # The configuration has these only for `main`, because it is written before an upgrade names its stanza.
    os.environ.update(PGBACKREST_PG1_PATH=str(DATA), PGBACKREST_PG1_PORT=own.port)
    return own
