"""Reads the repository's claim, and lets only its writer pass. Everything that changes the repository asks here first."""
import contextlib
import json
import time
from pathlib import Path

from ..common import files
from . import eras, old_records, origin, pgbackrest, repository
from .claim import STORED_AS, TRUSTED, Claim, Role, Watch, inherited, owns
from .eras import Era
from .errors import OTHER_DATABASE, Failed, NotWriter, Undecodable
from .pgbackrest import Stanza
from .settings import CONF, HOME

ROLE = HOME / "backup-role"  # as the service has found it last
WATCH = HOME / "backup-watch"  # a restore begins it, and the service goes on
WATCH_BEFORE_RESTORE = HOME / "backup-watch-before-restore"  # of `backup look`
KEYS = {field: STORED_AS.get(field, field) for field in Claim._fields}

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
        said = repository.read_own_file("writer", conf)
        if said is None:
            return None
        found = Claim(**{field: said[key] for field, key in KEYS.items() if key in said})
        found = found._replace(eras=tuple(Era(*era[:len(Era._fields)]) for era in said.get("eras", ())))
        return old_records.claim(found)
    except (Undecodable, TypeError):
        pgbackrest.info(Stanza(conf))  # fails if the key is wrong
        return Claim("unknown")


def write_claim(claim: Claim) -> None:
    repository.write_own_file("writer", {KEYS[field]: value for field, value in claim._asdict().items()})


def eras_of(claim: Claim | None, conf: str = CONF) -> list[Era]:
    claim = claim or Claim("")
    return old_records.eras(claim, eras.complete(claim.eras, repository.stanzas(conf)))


def read_eras(conf: str = CONF) -> list[Era]:
    return eras_of(read_claim(conf), conf)


def after_upgrade(claim: Claim) -> Claim:
    return inherited(claim, origin.former_cluster(), origin.cluster(), origin.stanza())


def require_related(databases: dict[str, int]) -> None:
    """The repository must be empty, or have this database, or the one from which an upgrade has made it."""
    if origin.stanza() in databases:
        is_related = databases[origin.stanza()] == origin.database()
    else:
        is_related = not databases or origin.upgrade().predecessor in databases.values()
    if not is_related:
        raise Failed(OTHER_DATABASE)


def is_owner(claim: Claim | None) -> bool:
    claim = claim and after_upgrade(claim)
    if claim and claim.cluster == origin.cluster():
        return True
    databases = repository.databases(CONF)
    require_related(databases)
    return owns(origin.cluster(), bool(origin.read().name), claim, not databases)


def note(role: Role) -> None:
    with contextlib.suppress(OSError):  # on a full disk, each writer reads the claim itself
        files.write(ROLE, role, is_durable=False)


def role() -> Role:
    with contextlib.suppress(OSError, ValueError):
        if abs(time.time() - ROLE.stat().st_mtime) < TRUSTED:
            return Role(ROLE.read_text())
    return Role.WRITES if is_owner(read_claim()) else Role.WAITS


def require() -> None:
    if (found := role()) != Role.WRITES:
        raise NotWriter(SENTENCES[found])


def look(watch: Watch, conf: str = CONF) -> Watch:
    """New WAL is a sign of life, too: it arrives also if the writer fails to renew its claim."""
    claim = read_claim(conf)
    last = claim.eras[-1].stanza if claim and claim.eras else ""
    tips = repository.tips(Stanza(conf, last or eras.MAIN))
    return watch.after(json.dumps([claim, tips]), time.clock_gettime(time.CLOCK_BOOTTIME))


def kept_watch(file: Path = WATCH) -> Watch:
    with contextlib.suppress(OSError, ValueError, TypeError):
        return Watch(*json.loads(file.read_text()))
    return Watch()


def keep_watch(watch: Watch, file: Path = WATCH) -> None:
    with contextlib.suppress(OSError):
        file.write_text(json.dumps(watch))
