"""Tests that the backups restore: once a week on a standby, and for `backup check --restore`."""
import contextlib
import json
import re
import subprocess
import time
from collections.abc import Callable, Mapping
from concurrent.futures import Future, ThreadPoolExecutor
from typing import NamedTuple

from ..common import child, cluster, fields, host
from ..common.report import Condition
from ..common.text import span, utc
from . import origin, pgbackrest, reporting, repository, restorable, retries, scratch, writer
from .errors import BadBackup, Damaged, Failed, NoRoom, Superseded, Unavailable
from .pgbackrest import Stanza
from .plan import Plan
from .recovery import Outcome
from .settings import CONF, HOME, Settings

AGAIN = 3600  # seconds: before the first restore test, after a failure, and after a node has vanished during one
BEAT = 60


class Result(NamedTuple):
    at: float = 0  # of the last attempt, renewed while it runs
    passed_at: float = 0
    restored: bool = False  # else the files were only verified
    error: str = ""
    damaged_since: float = 0  # a file of the backup is missing or wrong
    put_off: str = ""  # why the last attempt has ended without a verdict


def _key(own: Settings) -> str:
    return f"/fluxpg/{own.app}/backup-proof"


def parse(text: str) -> Result:
    with contextlib.suppress(ValueError, TypeError, AttributeError):
        return fields.known(Result, json.loads(text))
    return Result()


def read(own: Settings) -> Result | None:
    """None if etcd does not answer."""
    text = cluster.get(_key(own))
    return None if text is None else parse(text)


def _write(own: Settings, last: Result) -> None:
    cluster.put(_key(own), json.dumps(last._asdict()))


def is_due(last: Result, figures: Mapping[str, float], every: float, now: float, upgraded_at: float = 0) -> bool:
    """`figures` are the primary's. A new backup may have cured a failure, and the first one after an upgrade is tested at once."""
    if last.passed_at < upgraded_at and max(last.at, upgraded_at) < figures.get("oldest", 0):
        return True
    if not figures.get("newest") or abs(now - max(last.at, figures.get("oldest", 0))) < min(every, AGAIN):
        return bool(last.error) and last.at + BEAT < now and last.at < figures.get("newest", 0)
    return bool(last.error) or abs(now - last.passed_at) >= every


def lines(last: Result, own: Settings, now: float) -> tuple[str, list[Condition]]:
    """For `status`: a remark, and its problems."""
    done = "restored in a test" if last.restored else "verified without a restore"
    remark = f"Backups were {done} {span(now - last.passed_at)} ago" if last.passed_at else ""
    if last.error:
        text = f"backups: they have failed their restore test, and nothing expires until they pass: {last.error}"
        return remark, [reporting.failure("proof", text)]
    problems = []
    if last.put_off:
        text = f"backups: their restore test is put off for an hour, because {last.put_off}"
        problems.append(reporting.failure("proof-put-off", text)._replace(severity="warning"))
    is_late = last.passed_at and now - last.passed_at > 2 * own.verify_every + 86400
    if is_late:
        problems.append(reporting.failure("proof-late", f"backups: no node has tested a restore since {utc(last.passed_at)}"))
    return remark, problems


def _verify_files(stanza: Stanza, way: Plan) -> None:
    try:
        retries.persist(stanza, lambda: pgbackrest.verify(stanza, way.backup.label))
    except Damaged:
        raise BadBackup(f"the backup of {utc(way.backup.stopped)} has files that are missing or damaged") from None


def _require_latest(stanza: Stanza) -> None:
    """A test of the old major's backups must not count for those of the new one."""
    if retries.outlast(writer.read_eras)[-1].stanza != stanza.name:
        raise Superseded("the cluster has begun to change its major version during the test. Run it again")


def try_restore(own: Settings, beat: Callable[[], None], waiting: retries.Waiting) -> tuple[Outcome, str]:
    """Does what RESTORE=latest does, in a scratch directory. Also returns the number of pages."""
    stanza, inventory, way = retries.outlast(lambda: restorable.find(own, CONF), waiting)
    with contextlib.suppress(FileNotFoundError):  # a node without a database can check the repository, too
        if origin.database() != inventory.database:
            writer.require_related(repository.databases(CONF))
    scratch.require_room(own, HOME, way)
    with scratch.recovery(own, stanza, HOME, beat) as recovery:
        outcome = recovery.run(inventory, falls_back=False)
        if outcome.missing:
            raise Failed(f"a restore would be incomplete: {outcome.missing}. It reaches {outcome.end}. Run `fluxpgctl backup now`")
        pages = subprocess.run([f"{recovery.programs}/pg_checksums", "--check", "-D", recovery.data], capture_output=True, text=True)
    blocks = re.search(r"Blocks scanned: +(\d+)", pages.stdout)
    if pages.returncode != 0 or not blocks:
        said = pages.stderr.strip().partition("\n")[0]
        raise Failed(f"the newest backup has damaged pages: {said}" if said else
                     f"the pages of the newest backup were not checked: pg_checksums {child.ending(pages.returncode)}")
    _require_latest(stanza)
    return outcome, blocks[1]


def record(own: Settings, error: Failed | None, restored: bool = True) -> None:
    now, before = time.time(), read(own) or Result()
    if isinstance(error, Unavailable):  # the last verdict stays
        _write(own, before._replace(at=now, put_off=str(error)))
        return
    damaged_since = (before.damaged_since or now) if isinstance(error, BadBackup) else 0
    _write(own, before._replace(at=now, error=str(error), damaged_since=damaged_since, put_off="") if error else Result(now, now, restored))


def begin(own: Settings, figures: Mapping[str, float]) -> bool:
    """True for the one node that is to run the restore test now."""
    text = cluster.get(_key(own))
    if text is None or not is_due(parse(text), figures, own.verify_every, time.time(), origin.upgrade().at):
        return False
    return cluster.put(_key(own), json.dumps(parse(text)._replace(at=time.time())._asdict()), replaces=text)


def run(own: Settings) -> None:
    """`backup prove`. The service runs it as a process of its own."""
    told, thread = time.monotonic(), ThreadPoolExecutor(1)
    telling: Future[None] | None = None

    def tell() -> None:
        if before := read(own):
            _write(own, before._replace(at=time.time()))

    def beat() -> None:
        """The restore goes on growing while etcd does not answer, so its watcher must not wait."""
        nonlocal told, telling
        if time.monotonic() - told > BEAT and (not telling or telling.done()):
            told, telling = time.monotonic(), thread.submit(tell)

    host.yield_to_clients()
    try:
        try:
            with thread:  # a late beat would overwrite the result
                try_restore(own, beat, lambda _: beat())
            record(own, None)
        except NoRoom:
            stanza, _, way = retries.outlast(lambda: restorable.find(own, CONF))
            if way.missing:
                raise Failed(f"a restore would be incomplete: {way.missing}") from None
            _verify_files(stanza, way)
            _require_latest(stanza)
            record(own, None, restored=False)
    except Superseded:  # the first backup of the new major gets a test of its own
        pass
    except Unavailable as error:
        print(f"pgbackrest: warning: the restore test is put off: {error}", flush=True)
        record(own, error)
    except (Failed, OSError) as error:
        print(f"pgbackrest: error: the backups have failed their restore test: {error}", flush=True)
        record(own, error if isinstance(error, Failed) else Failed(str(error)))
