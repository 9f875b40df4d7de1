"""Carries out a plan in an empty directory, and verifies that PostgreSQL has reached its end."""
import contextlib
import re
import signal
import subprocess
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

from . import patience, pgbackrest
from .errors import Failed
from .feed import Feed
from .inventory import Inventory
from .plan import Plan
from .settings import Settings
from .text import utc
from .wal import format_history, history_name

# These override what the backup brings. The WAL of the end of recovery waits for Patroni's PostgreSQL, which has an archive_command.
SETTINGS = {"listen_addresses": "", "port": "5432", "hot_standby": "off", "ssl": "off", "synchronous_standby_names": "",
            "archive_mode": "on", "archive_command": "", "recovery_min_apply_delay": "0", "recovery_target_action": "promote",
            "logging_collector": "off", "log_destination": "stderr", "log_min_messages": "warning", "lc_messages": "C",
            "log_timezone": "UTC"}


class Outcome(NamedTuple):
    end: str  # the time of the last transaction
    missing: str  # empty if the restore is complete


class Recovery:
    def __init__(self, own: Settings, conf: str, data: Path, beat: Callable[[], None] = lambda: None) -> None:
        self.own, self.conf, self.data, self.beat = own, conf, data, beat

    def run(self, store: Inventory, way: Plan, target: str = "") -> Outcome:
        """Leaves a stopped database. With a `target` time, fails instead of ending before it at a gap."""
        with tempfile.TemporaryDirectory() as scratch, contextlib.closing(Feed(Path(scratch), self.conf, self.data, way.segments)) as feed:
            patience.persist(self.conf, lambda: self._copy(way, scratch), self._wait)
            placeholders = self._write_histories(store, way.timeline)
            outcome = self._replay(feed, way, target)
        for file in placeholders:
            file.unlink()
        return outcome

    def _copy(self, way: Plan, scratch: str) -> None:
        """Keeps the files that an earlier attempt has completed."""
        resume = ["--delta"] if (self.data / "backup.manifest").exists() else []
        # A restore empties the spool, and the real one may be in use.
        code, log = self._call([*pgbackrest.COMMAND, f"--config={self.conf}", f"--pg1-path={self.data}", f"--spool-path={scratch}",
                                f"--set={way.backup.label}", "--target-timeline=current", "--recovery-option=restore_command=false",
                                "--protocol-timeout=86430", *resume, "restore"], lambda _: None)
        if code != 0:
            raise pgbackrest.failure(log)

    def _wait(self, error: Failed) -> None:
        print(f"The restore waits for the store, and keeps what it has: {error}", flush=True)
        self.beat()

    def _write_histories(self, store: Inventory, target: int) -> list[Path]:
        """PostgreSQL gives the new timeline the first number without a history file. Placeholders keep it off the store's numbers."""
        wal = self.data / "pg_wal"
        for timeline in set(store.lineages[target].parts) - {1}:
            (wal / history_name(timeline)).write_text(format_history(timeline, store.forks))
        placeholders = [wal / history_name(timeline) for timeline in range(target + 1, max([*store.lineages, *store.histories]) + 1)]
        for file in placeholders:
            file.touch()
        return placeholders

    def _replay(self, feed: Feed, way: Plan, target: str) -> Outcome:
        code, log = self._postgres(feed, way, target)
        times = re.findall("last completed transaction was at log time (.*)", log)
        end = times[-1] if times else f"the backup of {utc(way.backup.stopped)}"
        if target and code == 0:  # PostgreSQL has met a later transaction
            return Outcome(end, "")
        # PostgreSQL takes a damaged record, and an error of the store, for the end of the WAL.
        stuck = feed.stuck_at()
        if stuck and feed.error(stuck):
            raise Failed(f"the archive could not be read to its end: {feed.error(stuck)}. "
                         f"If WAL file {stuck} is damaged, move it out of the store")
        if code != 0 and "recovery ended before configured recovery target was reached" not in log:
            fatal = re.findall("(?:FATAL|PANIC): +(?!the database system| )(.*)", log)
            raise Failed(f"the backup of {utc(way.backup.stopped)} does not start: {fatal[0] if fatal else 'no reason was given'}")
        damage = f"WAL file {stuck} is damaged, or belongs to another database" if stuck else ""
        missing = "; ".join(filter(None, (damage, way.missing)))
        if not target:
            return Outcome(end, missing)
        if missing:
            raise Failed(f"the archive lacks WAL before that time: {missing}. It reaches {end}. Choose a time that is earlier, or latest")
        feed.rewind()
        return self._replay(feed, way, "")._replace(end=end)  # no transaction follows that time, so all that there is belongs to it

    def _postgres(self, feed: Feed, way: Plan, target: str) -> tuple[int, str]:
        settings = {**SETTINGS, "unix_socket_directories": feed.scratch, "hba_file": self.data / "pg_hba.conf",
                    "ident_file": self.data / "pg_ident.conf", "restore_command": feed.restore_command(),
                    "recovery_target_timeline": way.timeline, "recovery_target_time": target}

        def stop_when_ready(postgres: "subprocess.Popen[bytes]") -> None:
            feed.read_ahead()
            if not (self.data / "recovery.signal").exists() and \
                    subprocess.run([f"{self.own.bin}/pg_isready", "-q", "-h", str(feed.scratch), "-p", "5432"]).returncode == 0:
                postgres.send_signal(signal.SIGINT)

        return self._call([f"{self.own.bin}/postgres", "-D", str(self.data), *(f"--{name}={value}" for name, value in settings.items())],
                          stop_when_ready)

    def _call(self, command: list[str], tend: Callable[["subprocess.Popen[bytes]"], None]) -> tuple[int, str]:
        with tempfile.TemporaryFile("w+", errors="replace") as log, subprocess.Popen(command, stdout=log, stderr=log) as process:
            try:
                while process.poll() is None:
                    self.beat()
                    tend(process)
                    time.sleep(0.1)
            finally:
                process.kill()
            log.seek(0)
            return process.returncode, log.read()
