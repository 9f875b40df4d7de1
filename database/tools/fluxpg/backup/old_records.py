"""Completes what earlier releases have stored about backups and dumps, so that the other modules know only today's form.

A dump of 0.5.0 also names fewer settings and pinned functions. Only a running server can supply these, so dumps/scratch_load.py does.
"""
import re
import shutil
from pathlib import Path
from typing import Any

from .claim import GONE, Claim
from .eras import MAIN, Era
from .moments import parse_logged
from .settings import Settings

FIRST_TIMELINE = 1


def restore_point(stored: str) -> str:
    """Release 0.4.0 kept a slash at the end of RESTORE_FROM."""
    return re.sub(r"(?<=[^ /])/+$", "", stored)


def claim(stored: Claim) -> Claim:
    """Release 0.4.0 noted no first timelines, so each backup counts as made after its restores."""
    timelines = {restore_point(point): stored.first_timelines.get(point, FIRST_TIMELINE) for point in stored.restore_points}
    return stored._replace(restore_points=tuple(timelines), first_timelines=timelines)


def eras(stored: Claim, of_stanzas: list[Era]) -> list[Era]:
    """Release 0.4.0 knows only the stanza `main`. When it takes the repository of an upgraded cluster, it notes no era."""
    since = stored.taken_at - GONE
    if not stored.eras and len(of_stanzas) > 1 and since > of_stanzas[-1].since:
        return [*of_stanzas, Era(int(since), MAIN)]
    return of_stanzas


def restore_point_without_origin(own: Settings, restored_at: float, end: str) -> str:
    """A restore of 0.2.0 noted only when it ran, and how far it went. It has used the time of RESTORE if that lies between the two."""
    is_used = own.target and parse_logged(end) <= parse_logged(own.target) <= restored_at
    return own.restore_point if is_used else ""


def remove_work_folder(restored: Path) -> None:
    """Early releases copied the folder in which a restore works into their backups. It has the name of `restored`."""
    shutil.rmtree(restored / restored.name, ignore_errors=True)


def dump_list(stored: dict[str, Any]) -> dict[str, Any]:
    """A dump of 0.5.0 names no owners of extensions. Up to 0.6.0, no dump was kept that lacks a database."""
    databases: list[dict[str, Any]] = [{"extensions": {}, **each} for each in stored["databases"]]
    return {"missing": {}, **stored, "databases": databases}
