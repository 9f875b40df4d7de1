"""Backups with pgBackRest. docs/backups.md tells how to use them.

As `fluxpgctl backup ...`, for people:
  backup now [full]         makes a backup, on the primary
  backup list               the complete backups, and which moments can be restored
  backup check [--restore]  tests the archive; with --restore also RESTORE=latest, in a scratch directory

For supervisord and Patroni:
  backup run                on every node: the primary starts each backup when it is due
  backup restore            makes the data of a new cluster with RESTORE
  backup timeline           the highest timeline in the store, for the first promotion after a recovery

For fluxpgd:
  backup give-up-wal        gives up the WAL that the store does not take, because the disk needs the room
"""
import contextlib
import functools
import os
import pwd
import sys
from collections.abc import Callable

from . import commands, restore, service, settings, wal_queue
from .errors import Failed

VERBS: dict[str, Callable[[settings.Settings], None]] = {
    "run": service.run, "restore": restore.restore, "list": commands.show_list, "check": commands.check,
    "check --restore": commands.check_restore, "now": functools.partial(commands.now, kind="diff"), "timeline": commands.show_timeline,
    "give-up-wal": lambda _: wal_queue.make_room(settings.WAL),
    **{f"now {kind}": functools.partial(commands.now, kind=kind) for kind in ("full", "diff", "incr")}}


def main(arguments: list[str]) -> None:
    verb = " ".join(arguments)
    if os.geteuid() == 0:
        user = pwd.getpwnam("postgres")
        os.initgroups("postgres", user.pw_gid)
        os.setgid(user.pw_gid)
        os.setuid(user.pw_uid)
    os.chdir("/")
    if not settings.OWN.exists():
        sys.exit(0 if verb == "run" else "There are no backups: BACKUP_TYPE is not set.")
    if verb not in VERBS:
        sys.exit(__doc__)
    own = settings.load()
    if own.problem and verb not in ("run", "restore"):
        sys.exit(own.problem)
    try:
        VERBS[verb](own)
    except (Failed, OSError) as error:
        sys.exit(str(error))
    finally:
        with contextlib.suppress(OSError):
            if verb != "give-up-wal":
                service.LOOK_NOW.touch()
