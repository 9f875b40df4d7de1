"""The text of `backup list`. No I/O."""
from collections.abc import Mapping, Sequence

from ..common.text import amount, utc
from . import eras
from .errors import Failed
from .inventory import Backup, Inventory
from .plan import LATEST, plan, starts


def of_repository(known: Sequence[eras.Era], stanzas: Mapping[str, Inventory], carried: Sequence[int]) -> list[str]:
    """A repository that has seen no upgrade needs no headings."""
    filled = {name: inventory for name, inventory in stanzas.items() if inventory.backups}
    if not filled:
        return lines(Inventory())
    said = []
    for name, inventory in filled.items():
        if len(known) > 1:
            said.append(f"PostgreSQL {inventory.major}, in the stanza {name}:")
        if inventory.major in carried:
            said += lines(inventory, eras.periods(known)[name])
        else:
            said += [*map(_line, inventory.backups), f"This image lacks PostgreSQL {inventory.major}, so it cannot restore these backups."]
    if known[-1].stanza not in filled:
        said.append(f"RESTORE=latest fails: there is no backup since the upgrade of {utc(known[-1].since)}.")
    return said


def _line(backup: Backup) -> str:
    return (f"{utc(backup.stopped)}  {backup.kind}  {amount(backup.size)}, {amount(backup.stored)} in the repository"
            + "  WITH DAMAGED PAGES" * backup.damaged_pages)


def lines(inventory: Inventory, periods: Sequence[tuple[float, float]] = ((0, LATEST),)) -> list[str]:
    """For one stanza, which the cluster has used in these periods."""
    if not inventory.backups:
        return ["There is no backup."]
    usable = [backup for backup in inventory.backups if any(starts(inventory, backup, lineage) for lineage in inventory.lineages.values())]
    said = [_line(backup) + "  CANNOT BE RESTORED: its WAL is missing" * (backup not in usable) for backup in inventory.backups]
    if not usable:
        return [*said, "No moment can be restored."]
    for since, until in periods:
        first = max(since, usable[0].stopped) + 1
        if until == LATEST:
            said.append(f"Any moment since {utc(first)} can be restored.")
        elif first <= until:
            said.append(f"Any moment from {utc(first)} to {utc(until)} can be restored.")
    end = periods[-1][1]
    for backup, until in zip(usable, [*(later.stopped for later in usable[1:]), end]):
        # The plan changes only where a backup ends or a timeline begins.
        changes = [*(life.first for life in inventory.lives.values() if backup.stopped < life.first < until), until]
        if missing := next(filter(None, (_missing(inventory, moment - 0.001) for moment in sorted(changes))), ""):
            said.append(f"Except: changes are missing between {utc(backup.stopped)} and {'now' if until == LATEST else utc(until)}. "
                        f"The reason: {missing}.")
    if end != LATEST:
        return said
    try:
        way = plan(inventory)
    except Failed as error:
        return [*said, f"RESTORE=latest fails: {error}."]
    return [*said, f"RESTORE=latest begins with the backup of {utc(way.backup.stopped)}{way.left_out and '; '}{way.left_out}."]


def _missing(inventory: Inventory, moment: float) -> str:
    try:
        return plan(inventory, moment).missing
    except Failed as error:
        return str(error)
