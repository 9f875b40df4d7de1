"""The text of `backup list`. No I/O."""
from .errors import Failed
from .inventory import Inventory
from .plan import LATEST, plan, starts
from .text import amount, utc


def lines(store: Inventory) -> list[str]:
    if not store.backups:
        return ["There is no backup."]
    usable = [backup for backup in store.backups if any(starts(store, backup, lineage) for lineage in store.lineages.values())]
    said = [f"{utc(backup.stopped)}  {backup.kind}  {amount(backup.size)}, {amount(backup.stored)} in the repository"
            + "  WITH DAMAGED PAGES" * backup.damaged_pages + "  CANNOT BE RESTORED: its WAL is missing" * (backup not in usable)
            for backup in store.backups]
    if not usable:
        return [*said, "No moment can be restored."]
    said.append(f"Any moment since {utc(usable[0].stopped + 1)} can be restored.")
    for backup, until in zip(usable, [*(later.stopped for later in usable[1:]), LATEST]):
        # The plan changes only where a backup ends or a timeline begins.
        changes = [*(life.first for life in store.lives.values() if backup.stopped < life.first < until), until]
        if missing := next(filter(None, (_missing(store, moment - 0.001) for moment in sorted(changes))), ""):
            said.append(f"Except: changes are missing between {utc(backup.stopped)} and {'now' if until == LATEST else utc(until)}. "
                        f"The reason: {missing}.")
    try:
        way = plan(store)
    except Failed as error:
        return [*said, f"RESTORE=latest fails: {error}."]
    return [*said, f"RESTORE=latest begins with the backup of {utc(way.backup.stopped)}{way.left_out and '; '}{way.left_out}."]


def _missing(store: Inventory, moment: float) -> str:
    try:
        return plan(store, moment).missing
    except Failed as error:
        return str(error)
