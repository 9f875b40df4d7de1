"""`backup run`: the primary watches the repository and starts each backup when it is due. The other nodes repeat its report."""
import contextlib
import signal
import subprocess
import threading
import time
from concurrent import futures
from pathlib import Path
from typing import Any

from ..common.report import Report
from ..common.text import utc
from . import drops, kept_settings, origin, postgres, reporting, restore_test, status, upkeep, wal_queue, writer
from .claim import Role
from .coverage import Coverage
from .errors import OTHER_CHANGES, Busy, Failed
from .settings import DATA, HOME, INCOMPLETE, SUBSCRIPTION_GAP, WAL, Settings
from .ownership import Ownership

LOOK_NOW = HOME / "backup-look"  # a command touches it, so that `status` agrees with its answer

CYCLE = 10  # seconds, as all that follow
LOOK_AT_REPOSITORY = 300  # each look costs some requests
AGAIN = 30  # between two backups; doubles while they do not help
AGAIN_AT_MOST = 600
STALE = 60  # an older report is shown with its time
SILENT = 900  # a primary that has told nothing for longer may have no settings for backups
TELL_OF_RESTORE = 86400


def due(own: Settings, found: Coverage, now: float, damaged_since: float = 0) -> str | None:
    """The kind of backup to make now. Behind a full one with a date in the future, pgBackRest makes no other."""
    if found.collides:
        return None
    fresh = [backup for backup in found.backups if now - backup.started < own.full_every and backup.started > damaged_since]
    if not any(backup.kind == "full" for backup in (*fresh, *found.ahead)):
        return "full"
    return "diff" if not found.backups or found.missing not in ("", OTHER_CHANGES) or now - found.backups[-1].started >= own.every else None


def _touched(file: Path) -> int:
    return file.stat().st_mtime_ns if file.exists() else 0


class Primary:
    """One term of this node as the primary. Threads talk to the repository, so that the report stays true while it hangs."""

    def __init__(self, own: Settings, term: tuple[int, int]) -> None:
        self.own = own
        self.term = term  # the system identifier and the timeline
        self.threads = futures.ThreadPoolExecutor(3)
        self.look: futures.Future[Coverage] | None = None
        self.backup: futures.Future[None] | None = None
        self.found: Coverage | None = None
        self.touches = (0, 0)  # of GIVEN_UP and LOOK_NOW when the last look began
        self.given_up = 0  # the touch of GIVEN_UP that `found` takes into account
        self.look_at = self.back_up_at = 0.0
        self.pause = AGAIN
        self.unreadable = self.failed = ""
        self.last_test, self.read_test_at = restore_test.Result(), 0.0
        self.chores: futures.Future[None] | None = None
        self.settings_touched = 0

    def step(self) -> None:
        if self.look and self.look.done():
            look, self.look = self.look, None
            self._end_look(look)
        if self.backup and self.backup.done():
            error, self.backup = self.backup.exception(), None
            self.failed = "" if not error or isinstance(error, Busy) else str(error)
            if self.failed:
                print(f"pgbackrest: error: the backup failed: {self.failed}", flush=True)
            self.look_at, self.back_up_at = 0.0, time.monotonic() + self.pause
            self.pause = min(2 * self.pause, AGAIN_AT_MOST)
        touches = (_touched(wal_queue.GIVEN_UP), _touched(LOOK_NOW))
        if not self.look and (time.monotonic() >= self.look_at or touches != self.touches):
            self.touches, self.look_at = touches, time.monotonic() + LOOK_AT_REPOSITORY
            self.look = self.threads.submit(upkeep.mend, self.own)
        kind = self.found and due(self.own, self.found, time.time(), self.last_test.damaged_since)
        if kind and not (self.look or self.backup or self.unreadable) and time.monotonic() >= self.back_up_at:
            self.backup = self.threads.submit(upkeep.back_up, self.own, kind, nice=True)

    def do_chores(self) -> None:
        if time.monotonic() >= self.read_test_at:
            self.last_test, self.read_test_at = restore_test.read(self.own) or self.last_test, time.monotonic() + AGAIN
        if self.found and (not self.chores or self.chores.done()):
            self.chores = self.threads.submit(self._send_notes)

    def _send_notes(self) -> None:
        """A failure is tried again, and a look tells of it."""
        touched = _touched(DATA / kept_settings.DYNAMIC)
        if touched != self.settings_touched:
            writer.require()
            kept_settings.keep(postgres.live(self.own), DATA)
            self.settings_touched = touched
        if drops.wait_to_be_sent():
            writer.require()
            drops.send()

    def _end_look(self, look: futures.Future[Coverage]) -> None:
        again = CYCLE
        try:
            self.found, self.given_up, self.unreadable = look.result(), self.touches[0], ""
            again = AGAIN if self.found.missing or self.found.resend else LOOK_AT_REPOSITORY
            if not due(self.own, self.found, time.time(), self.last_test.damaged_since):
                self.failed, self.pause, self.back_up_at = "", AGAIN, 0.0
        except Busy:  # WAL is being archived, or the repository is not ours
            pass
        except (Failed, OSError) as error:
            self.unreadable = str(error)
            print(f"pgbackrest: error: {error}", flush=True)
        self.look_at = min(self.look_at, time.monotonic() + again)

    def report(self) -> Report:
        now = time.time()
        said = status.report(status.Facts(now, self.found, postgres.archives_every(self.own),
                                          min(wal_queue.marked(WAL, "ready").values(), default=now), wal_queue.last_error(),
                                          _touched(wal_queue.GIVEN_UP) != self.given_up, self.unreadable, self.failed))
        remark, problems = restore_test.lines(self.last_test, self.own, now)
        figures: dict[str, float] = {**said.figures, "interval": min(self.own.every, self.own.full_every)}
        if self.last_test.passed_at:
            figures["verified"] = self.last_test.passed_at
        summary = ". ".join(filter(None, (said.summary, "A backup is being made" if self.backup else "", remark)))
        return Report([*said.conditions, *problems], summary, figures=figures, database=str(self.term[0]))

    def sleep(self) -> None:
        jobs: list[futures.Future[Any]] = [job for job in (self.look, self.backup) if job]
        if jobs:
            futures.wait(jobs, CYCLE, futures.FIRST_COMPLETED)
        else:
            time.sleep(CYCLE)


def of_restore(own: Settings, said: Report, ownership: Ownership) -> Report:
    """Adds where this database came from."""
    first, problems = said.summary, [*said.conditions, *filter(None, [ownership.why_inactive()])]
    at, end = origin.restored()
    if own.restore_problem:
        # A corrected time may differ from the one that was used. After a loss of the volumes, the cluster would then go back to it.
        advice = "This cluster has its database, so remove RESTORE" + " and RESTORE_FROM" * bool(own.restore_from)
        problems.append(reporting.failure("variables", f"{own.restore_problem}. {advice}"))
    if own.restore and time.time() - at >= TELL_OF_RESTORE:
        first += ". Remove RESTORE: the nodes restore a lost database without it, and first make sure that it is lost"
    if time.time() - at < TELL_OF_RESTORE:
        first += f". This database was restored up to {end}"
    if at and own.imports:
        problems.append(reporting.failure("import", f"IMPORT_FROM was not used, because the repository had a backup. This database was "
                                                    f"restored up to {end}. To accept that, remove IMPORT_FROM. To import instead, begin "
                                                    "again with empty volumes and another BACKUP_PATH"))
    # Nobody may have been watching the restore, so these last.
    with contextlib.suppress(FileNotFoundError):
        problems.append(reporting.failure("incomplete", f"backups: the restore is incomplete: {(DATA / INCOMPLETE).read_text()}. Later "
                                                        f"writes are missing. To accept that, delete {DATA / INCOMPLETE} on all nodes"))
    with contextlib.suppress(FileNotFoundError):
        text = f"{(DATA / SUBSCRIPTION_GAP).read_text()}. To end this warning, delete {DATA / SUBSCRIPTION_GAP} on all nodes"
        problems.append(reporting.failure("subscriptions", text)._replace(severity="warning"))
    if own.restore and own.restore_from:
        first += f". Remove RESTORE_FROM: a later restore would read the backups of {own.restore_from}"
    return said._replace(summary=first, conditions=problems)


def of_other_repository(role: Role, error: str) -> Report:
    """For a cluster that is not the repository's writer."""
    if role == Role.DISPLACED:
        return Report([reporting.failure("other-writer", f"backups: {writer.SENTENCES[role]}")], "no backups")
    return Report([reporting.failure("store", f"backups: {error}")] if error and role == Role.WAITS else [], writer.SENTENCES[role])


class RestoreTester:
    """A standby runs the restore test when it is due. The primary does so only if none has for a day, or if it is alone."""

    def __init__(self, own: Settings) -> None:
        self.own, self.ask_at = own, 0.0
        self.known = (0.0, 0.0)  # the times of the upgrade and of the oldest backup. A change can make the restore test due
        self.process: subprocess.Popen[bytes] | None = None

    def step(self, told: reporting.Told, is_primary: bool) -> None:
        known = (origin.upgrade().at, told.report.figures.get("oldest", 0))
        if known != self.known:
            self.known, self.ask_at = known, 0.0
        if time.monotonic() < self.ask_at or (self.process and self.process.poll() is None) or time.time() - told.at > STALE:
            return
        self.ask_at, figures = time.monotonic() + min(self.own.verify_every / 4, LOOK_AT_REPOSITORY), told.report.figures
        if "oldest" not in figures:
            return
        is_overdue = time.time() - figures.get("verified", figures["oldest"]) > self.own.verify_every + 86400
        if is_primary and not is_overdue and postgres.sql(self.own, "SELECT 1 FROM pg_stat_replication LIMIT 1"):
            return
        if restore_test.begin(self.own, figures):
            self.process = subprocess.Popen(["/usr/local/bin/backup", "prove"])


def repeated(told: reporting.Told, now: float) -> Report:
    said = told.report
    if now - told.at > STALE:
        said = said._replace(summary=f"as of {utc(told.at)}: {said.summary}", figures={**said.figures, "silent": now - told.at})
    if now - told.at > SILENT:
        text = f"backups: no primary has reported since {utc(told.at)}. Does it have the BACKUP_... variables?"
        said = said._replace(conditions=[*said.conditions, reporting.failure("no-report", text)])
    return said


def run(own: Settings) -> None:
    if own.problem:
        reporting.tell(Report([reporting.failure("variables", own.problem)], "no backups"))
        print(own.problem, flush=True)
        signal.pause()
    primary: Primary | None = None
    told: reporting.Told | None = None
    ownership, tester = Ownership(own), RestoreTester(own)
    threading.Thread(target=ownership.run, daemon=True).start()
    while True:
        try:
            current = postgres.current_segment(own)
            ownership.follow(current is not None)
            if current and ownership.role not in (None, Role.WRITES):
                primary = None
                said = of_other_repository(ownership.role or Role.WAITS, ownership.error)
                told = reporting.tell_all(own, of_restore(own, said, ownership))
                time.sleep(CYCLE / 3 if ownership.role == Role.WAITS else CYCLE)
                continue
            if current:
                term = (origin.database(), current.timeline)
                if not primary or primary.term != term:
                    if current.timeline > 1:
                        postgres.wake_archiver(own)  # the last commits of the previous primary have waited already
                    primary = Primary(own, term)
                primary.step()
                primary.do_chores()
                told = reporting.tell_all(own, of_restore(own, primary.report(), ownership))
                tester.step(told, is_primary=True)
                primary.sleep()
                continue
            if told := reporting.last_told(own) or told:
                reporting.tell(repeated(told, time.time()))
                tester.step(told, is_primary=False)
        except (Failed, OSError) as error:  # PostgreSQL has just stopped
            print(error, flush=True)
        time.sleep(CYCLE)
