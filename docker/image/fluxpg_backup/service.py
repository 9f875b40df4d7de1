"""`backup run`: the primary watches the store and starts each backup when it is due. The other nodes repeat its report."""
import contextlib
import signal
import time
from concurrent import futures
from pathlib import Path
from typing import Any

from . import peers, postgres, status, upkeep, wal_queue
from .coverage import Coverage
from .errors import OTHER_CHANGES, Busy, Failed
from .settings import DATA, HOME, INCOMPLETE, RESTORED, WAL, Settings
from .text import utc

LOOK_NOW = HOME / "backup-look"  # a command touches it, so that `status` agrees with its answer

CYCLE = 10  # seconds, as all that follow
LOOK_AT_STORE = 300  # each look costs some requests
AGAIN = 30  # between two backups; doubles while they do not help
AGAIN_AT_MOST = 600
STALE = 60  # an older report is shown with its time
SILENT = 900  # a primary that has told nothing for longer may have no settings for backups
TELL_OF_RESTORE = 86400


def due(own: Settings, found: Coverage, now: float) -> str | None:
    """The kind of backup to make now."""
    if found.collides:
        return None
    if not any(backup.kind == "full" and now - backup.started < own.full_every for backup in found.backups):
        return "full"
    return "diff" if found.missing not in ("", OTHER_CHANGES) or now - found.backups[-1].started >= own.every else None


def _touched(file: Path) -> int:
    return file.stat().st_mtime_ns if file.exists() else 0


class Primary:
    """One term of this node as the primary. Threads talk to the store, so that the lines stay true while it hangs."""

    def __init__(self, own: Settings, timeline: int) -> None:
        self.own, self.timeline = own, timeline
        self.threads = futures.ThreadPoolExecutor(2)
        self.look: futures.Future[Coverage] | None = None
        self.backup: futures.Future[None] | None = None
        self.found: Coverage | None = None
        self.touches = (0, 0)  # of GIVEN_UP and LOOK_NOW when the last look began
        self.given_up = 0  # the touch of GIVEN_UP that `found` takes into account
        self.look_at = self.back_up_at = 0.0
        self.pause = AGAIN
        self.unreadable = self.failed = ""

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
            self.touches, self.look_at = touches, time.monotonic() + LOOK_AT_STORE
            self.look = self.threads.submit(upkeep.mend, self.own)
        kind = self.found and due(self.own, self.found, time.time())
        if kind and not (self.look or self.backup or self.unreadable) and time.monotonic() >= self.back_up_at:
            self.backup = self.threads.submit(upkeep.back_up, self.own, kind, nice=True)

    def _end_look(self, look: futures.Future[Coverage]) -> None:
        again = CYCLE
        try:
            self.found, self.given_up, self.unreadable = look.result(), self.touches[0], ""
            again = AGAIN if self.found.missing or self.found.resend else LOOK_AT_STORE
            if not due(self.own, self.found, time.time()):
                self.failed, self.pause, self.back_up_at = "", AGAIN, 0.0
        except Busy:  # WAL is being archived
            pass
        except (Failed, OSError) as error:
            self.unreadable = str(error)
            print(f"pgbackrest: error: {error}", flush=True)
        self.look_at = min(self.look_at, time.monotonic() + again)

    def lines(self) -> list[str]:
        now = time.time()
        said = status.lines(status.Facts(now, self.found, postgres.archives_every(self.own),
                                         min(wal_queue.marked(WAL, "ready").values(), default=now), wal_queue.last_error(),
                                         _touched(wal_queue.GIVEN_UP) != self.given_up, self.unreadable, self.failed))
        if self.backup:
            said[0] += ". A backup is being made"
        if self.own.restore:
            said[0] += ". RESTORE has no effect, because there is a database"
        with contextlib.suppress(FileNotFoundError, ValueError):
            at, end = (DATA / RESTORED).read_text().split("\n")
            if now - float(at) < TELL_OF_RESTORE:
                said[0] += f". This database was restored up to {end}"
                said.append(f"backups: the restore is incomplete: {(DATA / INCOMPLETE).read_text()}. Later writes are missing. "
                            f"To accept that, delete {DATA / INCOMPLETE}")
        if self.own.restore_from:
            said[0] += f". Remove RESTORE_FROM: a later restore would read the backups of {self.own.restore_from}"
        return said

    def figures(self) -> dict[str, float]:
        now = time.time()
        said = {"interval": min(self.own.every, self.own.full_every),
                "wal_waiting": max(now - min(wal_queue.marked(WAL, "ready").values(), default=now), 0)}
        if self.found:
            backups = self.found.backups
            said |= {"newest": backups[-1].stopped, "bytes": backups[-1].size} if backups else {"newest": 0}
            said |= {"intact": backup.stopped for backup in backups if not backup.damaged_pages}
        return said

    def sleep(self) -> None:
        jobs: list[futures.Future[Any]] = [job for job in (self.look, self.backup) if job]
        if jobs:
            futures.wait(jobs, CYCLE, futures.FIRST_COMPLETED)
        else:
            time.sleep(CYCLE)


def repeated(report: peers.Report, now: float) -> list[str]:
    said = list(report.lines)
    if now - report.at > STALE:
        said[0] = f"as of {utc(report.at)}: {said[0]}"
    if now - report.at > SILENT:
        said.append(f"backups: no primary has reported since {utc(report.at)}. Does it have the BACKUP_... variables?")
    return said


def run(own: Settings) -> None:
    if own.problem:
        peers.tell(["no backups", own.problem])
        print(own.problem, flush=True)
        signal.pause()
    primary: Primary | None = None
    report: peers.Report | None = None
    while True:
        try:
            if current := postgres.current_segment(own):
                if not primary or primary.timeline != current.timeline:
                    if current.timeline > 1:
                        postgres.wake_archiver(own)  # the last commits of the previous primary have waited already
                    primary = Primary(own, current.timeline)
                primary.step()
                report = peers.Report("", time.time(), primary.lines(), primary.figures())
                peers.tell_all(own, report.lines, report.figures)
                primary.sleep()
                continue
            if report := peers.last_report(own) or report:
                peers.tell(repeated(report, time.time()), report.figures)
        except (Failed, OSError) as error:  # PostgreSQL has just stopped
            print(error, flush=True)
        time.sleep(CYCLE)
