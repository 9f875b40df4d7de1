"""`backup restore`: Patroni calls it to make the data of a new cluster, with RESTORE or when fluxpgd has found the backups abandoned."""
import contextlib
import os
import secrets
import shutil
import time

from ..common import cluster
from ..common.host import end_restore_workers
from ..common.report import Condition, Report
from ..common.text import utc
from ..contract import SET_ASIDE, UNFINISHED
from . import activation, claim, eras, kept_settings, moments, old_records, origin, reporting, repository, restorable, retries, writer
from .errors import Cancelled, Failed
from .pgbackrest import Stanza
from .plan import LATEST
from .recovery import Outcome, Recovery
from .settings import AS_OF, CONF, DATA, INCOMPLETE, RESTORED, SOURCE, SUBSCRIPTION_GAP, Settings

NEW = DATA / UNFINISHED  # where a restore works. Patroni removes it when the database is complete, and begins again if it finds it


class Restoring:
    """Tells the others that this node restores.

    If this node is cut off from etcd for 20 s, another one restores, too. The first one that has finished keeps its database.
    """

    def __init__(self, own: Settings) -> None:
        self.own = own
        text = f"{_name(own)}: {cluster.patroni().get('name')} has been restoring since {utc(time.time())}"
        last = reporting.last_told(own)
        failed = [each for each in (last.report.conditions if last else []) if each.subject == _failed_subject(own)]
        self.conditions = [reporting.failure("restoring", text), *failed]
        self.next, self.watch = 0.0, _first_watch(own)

    def beat(self) -> None:
        if time.monotonic() >= self.next:
            self.next = time.monotonic() + 10
            with contextlib.suppress(Failed):  # the restore tells of a repository that is away
                self.watch = writer.look(self.watch, _source(self.own))
                writer.keep_watch(self.watch)
            _tell(self.own, self.conditions, self.watch)
            self.check_others()
        if os.getppid() == 1:
            raise Cancelled("Patroni has ended")

    def check_others(self) -> bool:
        """Fails if another node has finished first. False if etcd does not answer.

        Patroni keeps the identifier of the cluster's database in etcd. While a node makes it, the value is empty.
        """
        database = cluster.get(f"/service/{self.own.app}/initialize")
        if database and database.strip():
            raise Cancelled("another node has restored the database")
        return database is not None


def _name(own: Settings) -> str:
    return f"RESTORE={own.restore}" if own.restore else "the automatic restore"


def _source(own: Settings) -> str:
    """RESTORE_FROM counts only with RESTORE."""
    return SOURCE if own.restore else CONF


def _first_watch(own: Settings) -> claim.Watch:
    """fluxpgd has already waited out the claim. So the restored cluster is no drill, and need not wait again for the repository."""
    return writer.kept_watch() if own.restore else writer.kept_watch(writer.WATCH_BEFORE_RESTORE)._replace(seen=False)


def _held_back(own: Settings, watch: claim.Watch) -> list[Condition]:
    """A drill must not page anybody, but a restore after a loss that fails should. So does one that no longer reaches the claim."""
    if not own.restore:
        return []
    if watch.seen:
        return [activation.BESIDE]
    is_watching = bool(watch.sign) and time.clock_gettime(time.CLOCK_BOOTTIME) - watch.looked <= claim.BLIND
    return [activation.FOR_NOW] if is_watching and watch.silence < claim.GONE else []


def _failed_subject(own: Settings) -> str:
    return f"restore {own.restore}"


def _tell(own: Settings, conditions: list[Condition], watch: claim.Watch) -> None:
    causes = [each.text for each in conditions if each.subject == _failed_subject(own)]  # `status` shows the summary above all problems
    reporting.tell_all(own, Report(conditions + _held_back(own, watch), ". ".join(["no database yet", *causes])))


def restore(own: Settings) -> None:
    try:
        _restore(own)
    except (Failed, OSError) as error:
        if not (DATA / "PG_VERSION").exists():
            shutil.rmtree(NEW, ignore_errors=True)
        text = f"{_name(own)} failed on {cluster.patroni().get('name')}, and is tried again: {error}"
        _tell(own, [reporting.failure(_failed_subject(own), text)], writer.kept_watch())
        raise Failed(f"{_name(own)} failed: {error}") from None


def _choose(own: Settings) -> tuple[str, float, str]:
    """The repository, the moment, and a remark. A time that a cluster has gone on from is left over from that restore."""
    if not own.restore:
        return CONF, LATEST, ""  # RESTORE_FROM and RESTORE_AS_OF may be left over
    if not own.restore_point and _has_outlived_source():
        return CONF, LATEST, (f"that is this app's own latest state, because it has gone on after the end of {own.restore_from}. "
                              "To restore that one again, set another BACKUP_PATH")
    if not own.restore_point:
        return SOURCE, LATEST, ""
    remark = ""
    if (found := writer.read_claim(CONF)) and own.restore_point in found.restore_points:
        if not (own.as_of or _reads_another_repository()) or _has_gone_on(found, own.restore_point):
            return CONF, LATEST, (f"that is the latest state, because RESTORE={own.restore} was used before. To go back again, restore "
                                  "with a time that differs by a fraction of a second")
        remark = "the cluster that was restored to this time before has made no backup, so its writes are lost"
    moment = moments.parse(own.target).timestamp() if own.target else LATEST
    restorable.require_past(moment)
    return AS_OF if own.as_of else SOURCE, moment, remark


def _has_outlived_source() -> bool:
    """True for a second app that has replaced the first one, and still has RESTORE_FROM. A drill ends before its source does."""
    if not _reads_another_repository() or not (found := writer.read_claim(CONF)):
        return False
    if not repository.databases(SOURCE):
        return False  # RESTORE_FROM may be misspelt
    source = writer.read_claim(SOURCE)
    if source and found.at <= source.at + claim.GONE_AFTER_LIFE:
        return False
    return bool(repository.backups_in(Stanza(CONF, writer.eras_of(found)[-1].stanza)))


def _has_gone_on(found: claim.Claim, restore_point: str) -> bool:
    last = writer.eras_of(found)[-1].stanza
    if last == eras.UPGRADING:
        return True
    return claim.has_backup_since(found, restore_point, (each.timeline for each in repository.backups_in(Stanza(CONF, last))))


def _reads_another_repository() -> bool:
    return repository.path(SOURCE) != repository.path(CONF)


def _own_timeline(source: Stanza) -> int:
    """A cluster that was restored from another app before has left WAL in this app's repository, and its names must not be used again."""
    with contextlib.suppress(Failed):  # the restore does not need that repository, and `status` will tell what is wrong with it
        if source.conf == AS_OF or (source.conf == SOURCE and _reads_another_repository()):
            return retries.outlast(lambda: repository.highest_timeline(Stanza(CONF, source.name)))
    return 0


def _describe(outcome: Outcome, remark: str) -> str:
    older = outcome.passed_over and f"an older backup was used, because {outcome.passed_over}"
    damaged = "its backup has damaged pages, and no other one leads there" * outcome.way.backup.damaged_pages
    return " ".join("; ".join(filter(None, (outcome.end, outcome.way.left_out, older, damaged, remark))).split())


def _restore(own: Settings) -> None:
    end_restore_workers(NEW)
    if own.problem or (own.restore and own.restore_problem):
        raise Failed(own.problem or own.restore_problem)
    if set(os.listdir(DATA)) - {"lost+found", SET_ASIDE}:
        raise Failed(f"{DATA} is not empty")
    restoring = Restoring(own)
    restoring.beat()
    conf, moment, remark = _choose(own)
    stanza, inventory, _ = restorable.find(own, conf, moment)
    NEW.mkdir(0o700)
    recovery = Recovery(own, stanza, NEW, restoring.beat, taken=_own_timeline(stanza))
    outcome = recovery.run(inventory, moment)
    with recovery.opened() as server:
        kept_settings.bring_back(server, conf, NEW)
        activation.turn_off(server)
        gap = activation.gap(server, outcome.end)
        timeline = int(server.sql("SELECT timeline_id FROM pg_control_checkpoint()"))
    restore_point = own.restore_point if conf != CONF else ""
    origin.write(NEW, origin.Origin(secrets.token_hex(8), timeline, outcome.reached, restore_point))
    end = _describe(outcome, remark)
    (NEW / RESTORED).write_text(f"{time.time()}\n{end}")
    for file, text in ((INCOMPLETE, outcome.missing), (SUBSCRIPTION_GAP, gap)):
        (NEW / file).unlink(missing_ok=True)  # the backup may have that of an earlier restore
        if text:
            (NEW / file).write_text(text)
    print(f"{_name(own)}: restored {outcome.way.backup.label} up to {end}"
          + (outcome.missing and f". INCOMPLETE: {outcome.missing}") + (gap and f". WARNING: {gap}"))
    while not restoring.check_others():  # this node may be cut off
        restoring.beat()
        time.sleep(1)
    old_records.remove_work_folder(NEW)
    for name in sorted(os.listdir(NEW), key=lambda name: name != "PG_VERSION"):
        (NEW / name).rename(DATA / name)
