"""Reads the store's claim, and lets only its writer pass. Everything that changes the store asks here first."""
import contextlib
import json
import time

from . import origin, pgbackrest, shelf, store
from .claim import TRUSTED, Claim, Role, Watch, owns
from .errors import OTHER_DATABASE, Failed, NotWriter, Undecodable
from .settings import CONF, HOME

ROLE = HOME / "backup-role"  # as the service has found it last
WATCH = HOME / "backup-watch"  # a restore begins it, and the service goes on

TAKE_OVER = "`fluxpgctl backup take-over`"
SENTENCES = {
    Role.WAITS: "backups begin in about a minute, unless the cluster that wrote to the repository before still lives",
    Role.COPY: "this is a restored cluster, which changes nothing in the repository of the original cluster. When the original is gone, "
               f"{TAKE_OVER} begins backups here",
    Role.DISPLACED: f"another cluster writes to the repository, so this one makes no backups. Stop that one and run {TAKE_OVER}, or set "
                    "another BACKUP_PATH",
}


def read_claim(conf: str = CONF) -> Claim | None:
    try:
        said = shelf.get("writer", conf)
        return Claim(**{name: said[name] for name in Claim._fields if name in said}) if said is not None else None
    except (Undecodable, TypeError):
        pgbackrest.info(conf)  # fails if the key is wrong
        return Claim("unknown")


def write_claim(claim: Claim) -> None:
    shelf.put("writer", claim._asdict())


def is_owner(claim: Claim | None) -> bool:
    if claim and claim.cluster == origin.cluster():
        return True
    info = pgbackrest.info()
    if info and info["db"][-1]["system-id"] != origin.database():
        raise Failed(OTHER_DATABASE)
    return owns(origin.cluster(), bool(origin.read().name), claim, not info)


def note(role: Role) -> None:
    with contextlib.suppress(OSError):  # on a full disk, each writer reads the claim itself
        ROLE.with_suffix(".new").write_text(role)
        ROLE.with_suffix(".new").rename(ROLE)


def role() -> Role:
    with contextlib.suppress(OSError, ValueError):
        if abs(time.time() - ROLE.stat().st_mtime) < TRUSTED:
            return Role(ROLE.read_text())
    return Role.WRITES if is_owner(read_claim()) else Role.WAITS


def require() -> None:
    if (found := role()) != Role.WRITES:
        raise NotWriter(SENTENCES[found])


def look(watch: Watch, conf: str = CONF) -> Watch:
    """WAL counts, too, because a primary of 0.2.0 renews no claim."""
    return watch.after(json.dumps([read_claim(conf), store.tips(conf)]), time.clock_gettime(time.CLOCK_BOOTTIME))


def kept_watch() -> Watch:
    with contextlib.suppress(OSError, ValueError, TypeError):
        return Watch(*json.loads(WATCH.read_text()))
    return Watch()


def keep_watch(watch: Watch) -> None:
    with contextlib.suppress(OSError):
        WATCH.write_text(json.dumps(watch))
