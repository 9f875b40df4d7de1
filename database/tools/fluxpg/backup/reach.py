"""Tells before any long work whether a moment can be restored."""
import time

from . import store
from .claim import Claim
from .errors import Failed
from .inventory import Inventory
from .plan import LATEST, Plan, plan
from .settings import SOURCE, Settings
from .text import some, utc

CLOCKS_DIFFER = 5  # seconds
ON_ITS_WAY = 45  # seconds; a commit may need so long to reach the store


def require_past(moment: float) -> None:
    if time.time() + CLOCKS_DIFFER < moment < LATEST:
        raise Failed(f"{utc(moment)} is in the future: it is {utc(time.time())}. Choose an earlier time, or latest")


def _why_empty(own: Settings, conf: str) -> str:
    variable = "RESTORE_FROM" if own.restore_from and conf == SOURCE else "BACKUP_PATH, or else APP_NAME"
    if others := store.paths_beside(conf):
        return (f"the repository has no backup in {store.path(conf)}, but it has some in {some(others)}. "
                f"Correct the path, which is {variable}")
    return (f"the repository has no backup in {store.path(conf)}, and none was found beside it. Check the bucket and the path, which is "
            f"{variable}" + ". To begin with an empty database, remove RESTORE" * bool(own.restore))


def plan_for(own: Settings, conf: str, inventory: Inventory, moment: float) -> Plan:
    if not inventory.backups:
        raise Failed(_why_empty(own, conf))
    if moment <= inventory.backups[0].stopped:
        raise Failed(f"the repository has no backup from before that time. The earliest moment is {utc(inventory.backups[0].stopped + 1)}")
    way = plan(inventory, moment)
    if way.missing and moment != LATEST and (end := store.last_commit_of(own, conf, way)) <= moment:
        later = [backup.stopped + 1 for backup in inventory.backups if backup.stopped >= moment]
        raise Failed(f"the archive lacks WAL before that time: {way.missing}. It reaches {utc(end)}. Choose a time that is earlier, "
                     + (f"or from {utc(later[0])} on" if later else "or latest"))
    return way


def may_lack(claim: Claim | None, moment: float) -> bool:
    """True if the writer's commits before that moment are not known to have reached the store."""
    if not claim or not claim.at:
        return False
    is_stuck = 0 < claim.stuck_since < min(claim.at - ON_ITS_WAY, moment + ON_ITS_WAY)
    return is_stuck or claim.at + ON_ITS_WAY < moment
