"""`backup look`: tells fluxpgd what the repository holds, while no node has a database. fluxpgd decides what follows from that."""
import json
import math
import os
import re
from pathlib import Path
from typing import Any

from . import claim, store, writer
from .errors import Failed
from .pgbackrest import Stanza
from .settings import CONF, Settings


def _require_writable(folder: Path) -> None:
    """If a share is not mounted on the host, Docker makes its folder for root, and that looks empty."""
    present = next(each for each in (folder, *folder.parents) if each.exists())
    if not os.access(present, os.W_OK):
        raise Failed(f"{present} is empty and not writable, as if its share were not mounted. Mount the share, and let the user "
                     "postgres, whose id is 999, read and write that folder")


def _without_backups() -> dict[str, Any]:
    if store.has_only_deleted_files(CONF):
        why = (f"the backups in {store.path(CONF)} were deleted, but the bucket keeps old versions. To restore them, set RESTORE=latest, "
               "and RESTORE_AS_OF to a time just before the deletion")
        return {"holds": "traces", "why": why}
    if not store.is_provably_empty(CONF):
        why = f"the repository has no complete backup in {store.path(CONF)}, but that path is not empty"
        return {"holds": "traces", "why": why}
    if re.search("^repo1-type=(posix|cifs)$", Path(CONF).read_text(), re.M):
        _require_writable(Path(store.path(CONF)))
    return {"holds": "nothing"}


def contents() -> dict[str, Any]:
    if not any(store.backups_in(Stanza(CONF, name)) for name in store.stanzas(CONF)):
        return _without_backups()
    watch = writer.look(writer.kept_watch(writer.WATCH_BEFORE_RESTORE))
    writer.keep_watch(watch, writer.WATCH_BEFORE_RESTORE)
    return {"holds": "backups", "claim_was_renewed": watch.seen, "claim_lasts": math.ceil(claim.time_left(watch))}


def show(_: Settings) -> None:
    print(json.dumps(contents()))
