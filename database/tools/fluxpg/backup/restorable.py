"""Tells before any long work whether a moment can be restored, and from which stanza."""
import contextlib
import json
import math
import os
import re
import subprocess
import time
from pathlib import Path
from typing import Any, NamedTuple

from ..common import cluster, majors
from ..common.text import some, utc
from ..common.wal import CopyEnd
from . import eras, repository, writer
from .claim import RENEW, Claim, Watch, time_left
from .eras import Era
from .errors import Failed, Superseded, Unavailable
from .inventory import Inventory
from .pgbackrest import Stanza
from .plan import LATEST, Plan, plan
from .settings import AS_OF, CONF, DATA, HOME, SOURCE, Settings

CLOCKS_DIFFER = 5  # seconds
ON_ITS_WAY = 45  # seconds; a commit may need so long to reach the repository
WRITER_HAS_STOPPED = RENEW + 5  # seconds of silence after which that is likely
END = HOME / "backup-end"  # of `backup look --end`


class Source(NamedTuple):
    stanza: Stanza
    inventory: Inventory
    way: Plan


def require_past(moment: float) -> None:
    if time.time() + CLOCKS_DIFFER < moment < LATEST:
        raise Failed(f"{utc(moment)} is in the future: it is {utc(time.time())}. Choose an earlier time, or latest")


def _why_empty(own: Settings, conf: str) -> str:
    path = repository.path(conf)
    variable = "RESTORE_FROM" if own.restore_from and conf == SOURCE else "BACKUP_PATH, or else APP_NAME"
    if conf == AS_OF:
        return f"the bucket had no backup in {path} at {own.as_of}, or keeps no versions of that time. Correct RESTORE_AS_OF"
    if repository.has_only_deleted_files(conf):
        return (f"the backups in {path} were deleted, but the bucket keeps old versions. Set RESTORE_AS_OF to a time just "
                "before the deletion" + ", and RESTORE to latest" * (not own.restore))
    if others := repository.paths_beside(conf):
        return (f"the repository has no backup in {path}, but it has some in {some(others)}. "
                f"Correct the path, which is {variable}")
    return (f"the repository has no backup in {path}, and none was found beside it. Check the bucket and the path, which is "
            f"{variable}" + ". To begin with an empty database, remove RESTORE" * bool(own.restore))


def _without_backup(own: Settings, conf: str, known: list[Era], moment: float) -> Failed:
    """For a moment whose stanza has no earlier backup."""
    era = eras.at(known, moment)
    first = {name: backup.stopped for name in eras.periods(known) for backup in repository.backups_in(Stanza(conf, name))[:1]}
    if not first:
        return Failed(_why_empty(own, conf))
    if moment <= (earliest := min(first.values())):
        return Failed(f"the repository has no backup from before that time. The earliest moment is {utc(earliest + 1)}")
    later = f", or a time from {utc(first[era.stanza] + 1)} on" if era.stanza in first else ""
    return _cut_off(era, later)


def _cut_off(era: Era, later: str = "") -> Superseded:
    return Superseded(f"no backup leads to that state, because the cluster had begun to change its major version. Choose {utc(era.since)} "
                      f"for the last state before that, which lacks all later writes{later}")


def _eras(conf: str) -> list[Era]:
    """The old major still takes writes for a while after it has announced its upgrade."""
    *before, last = writer.read_eras(conf)
    if last.stanza == eras.UPGRADING:
        last_commit = repository.last_commit(Stanza(conf, before[-1].stanza))
        last = last._replace(since=max(last.since, math.ceil(last_commit)))
    return [*before, last]


def find(own: Settings, conf: str, moment: float = LATEST) -> Source:
    """Never falls back to another stanza, because that would lack writes without a sign of it."""
    known = _eras(conf)
    era = eras.at(known, moment)
    stanza = Stanza(conf, era.stanza)
    inventory = Inventory() if era.stanza == eras.UPGRADING else repository.read(stanza)
    if not inventory.backups or moment <= inventory.backups[0].stopped:
        raise _without_backup(own, conf, known, moment)
    if inventory.major not in majors.carried():
        raise Failed(f"that state needs PostgreSQL {inventory.major}, which this image lacks. Use an image that has it")
    way = plan(inventory, moment)
    if way.timeline < era.timeline:  # the stanza has only what it got in an earlier era
        raise _cut_off(era)
    if way.missing and moment != LATEST and (end := repository.last_commit_of(stanza, way)) <= moment:
        later = [backup.stopped + 1 for backup in inventory.backups if backup.stopped >= moment]
        raise Failed(f"the archive lacks WAL before that time: {way.missing}. It reaches {utc(end)}. Choose a time that is earlier, "
                     + (f"or from {utc(later[0])} on" if later else "or latest"))
    return Source(stanza, inventory, way)


def may_lack(claim: Claim | None, moment: float) -> bool:
    """True if the writer's commits before that moment are not known to have reached the repository."""
    if not claim or not claim.at:
        return False
    is_stuck = 0 < claim.stuck_since < min(claim.at - ON_ITS_WAY, moment + ON_ITS_WAY)
    return is_stuck or claim.at + ON_ITS_WAY < moment


def _require_writable(folder: Path) -> None:
    """If a share is not mounted on the host, Docker makes its folder for root, and that looks empty."""
    present = next(each for each in (folder, *folder.parents) if each.exists())
    if not os.access(present, os.W_OK):
        raise Failed(f"{present} is empty and not writable, as if its share were not mounted. Mount the share, and let the user "
                     "postgres, whose id is 999, read and write that folder")


def _is_own(claim: Claim | None) -> bool:
    """A primary that has lost its majority renews the claim for a while, and a restored one takes it before it is complete.

    Neither says anything about other nodes.
    """
    return claim is not None and claim.by == cluster.patroni().get("name") and (DATA / "PG_VERSION").exists()


def read_end(own: Settings) -> None:
    """Notes how far a restore would come. That lists all WAL, and may take minutes."""
    noted: dict[str, Any] = {"sign": writer.look(Watch()).sign, "end": CopyEnd()._asdict(), "database": ""}
    try:
        source = find(own, CONF)
        noted.update(end=repository.end_of(source.stanza, source.way)._asdict(), database=str(source.inventory.database))
    except Unavailable:
        raise
    except Failed:  # a restore tells what is wrong
        pass
    END.write_text(json.dumps(noted))


def _noted_end(sign: str) -> dict[str, Any]:
    """Empty if the repository has changed since."""
    with contextlib.suppress(OSError, ValueError):
        noted = dict(json.loads(END.read_text()))
        if noted.pop("sign") == sign:
            return noted
    return {}


def _begin_to_read_end() -> None:
    """The looks go on meanwhile, because a gap between them begins the watch of the claim anew."""
    subprocess.Popen(["flock", "--nonblock", f"{END}.lock", "timeout", "1h", "backup", "look", "--end"], start_new_session=True,
                     stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


def _backups() -> dict[str, Any]:
    before = writer.kept_watch(writer.WATCH_BEFORE_RESTORE)
    found = writer.look(before)
    watch = before.after(before.sign or found.sign, found.looked) if _is_own(writer.read_claim()) else found
    writer.keep_watch(watch, writer.WATCH_BEFORE_RESTORE)
    end = _noted_end(found.sign)
    if not end and watch.silence > WRITER_HAS_STOPPED:
        _begin_to_read_end()
    return {"holds": "backups", "claim_was_renewed": watch.seen, "claim_lasts": math.ceil(time_left(watch)), **end}


def _contents(own: Settings) -> dict[str, Any]:
    if any(repository.backups_in(Stanza(CONF, name)) for name in repository.stanzas(CONF)):
        return _backups()
    if repository.has_only_deleted_files(CONF):
        return {"holds": "traces", "why": _why_empty(own, CONF)}
    if not repository.is_provably_empty(CONF):
        return {"holds": "traces", "why": f"the repository has no complete backup in {repository.path(CONF)}, but that path is not empty"}
    if re.search("^repo1-type=(posix|cifs)$", Path(CONF).read_text(), re.M):
        _require_writable(Path(repository.path(CONF)))
    return {"holds": "nothing"}


def look(own: Settings, is_first: bool = False) -> None:
    """Tells fluxpgd what the repository holds, while there is no primary. fluxpgd decides what follows from that."""
    if is_first:
        writer.WATCH_BEFORE_RESTORE.unlink(missing_ok=True)
    print(json.dumps(_contents(own)))
