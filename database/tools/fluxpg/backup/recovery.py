"""Carries out a plan in an empty directory, and verifies that PostgreSQL has reached its end."""
import contextlib
import functools
import re
import signal
import subprocess
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import NamedTuple

from ..common import child, majors, temporary
from ..common.host import end_restore_workers
from ..common.private_server import PORT, PrivateServer, fatal, is_ready
from ..common.text import amount, utc
from ..common.wal import format_history, history_name
from . import pgbackrest, retries
from .errors import BadBackup, Cancelled, Damaged, Failed, Unavailable
from .feed import Feed
from .inventory import Inventory
from .moments import exact, parse_logged
from .pgbackrest import Stanza
from .plan import LATEST, Plan, plan
from .postgres import Server
from .settings import Settings

# These override what the backup brings. The WAL of the end of recovery waits for Patroni's PostgreSQL, which has an archive_command.
# Without background workers, no subscription and no scheduled job runs.
SETTINGS = {"hot_standby": "off", "ssl": "off", "synchronous_standby_names": "", "archive_mode": "on", "archive_command": "",
            "recovery_min_apply_delay": "0", "recovery_target_action": "promote", "logging_collector": "off", "log_destination": "stderr",
            "log_min_messages": "warning", "lc_messages": "C", "log_timezone": "UTC", "max_worker_processes": "0", "external_pid_file": "",
            "archive_cleanup_command": "", "recovery_end_command": "", "session_preload_libraries": "", "ident_file": "/dev/null"}
SCRATCH_SETTINGS = {"archive_mode": "off", "fsync": "off", "min_wal_size": "32MB", "max_wal_size": "256MB", "wal_keep_size": "0",
                    "shared_buffers": "64MB", "huge_pages": "off"}
LEFT_TO_OTHERS = 20  # numbers of timelines, because the cluster that wrote the repository may still live, or return
DROP_WITHIN = 8  # segments before the end, in which an unfinished DROP DATABASE is looked for
# The invalid databases, with the size of one of their files if it exists. A tablespace has a folder for each major that has used it.
INVALID = """SELECT ARRAY[oid::text, (pg_stat_file(CASE dattablespace WHEN 1663 THEN 'base'
  ELSE concat('pg_tblspc/', dattablespace, '/PG_', current_setting('server_version_num')::int / 10000, '_', catalog_version_no)
  END || '/' || oid || '/PG_VERSION', true)).size::text]
FROM pg_database, pg_control_system() WHERE datconnlimit = -2"""


class Outcome(NamedTuple):
    way: Plan
    end: str  # the time of the last transaction
    reached: float  # the same as a number
    missing: str  # empty if the restore is complete
    passed_over: str = ""  # a newer backup that has failed


def size_of(folder: Path) -> int:
    size = 0
    for file in folder.rglob("*"):
        with contextlib.suppress(OSError):
            size += file.lstat().st_blocks * 512
    return size


class Recovery:
    """With `tablespaces`, the result is thrown away: they go into that folder, and nothing is written safely."""

    def __init__(self, own: Settings, stanza: Stanza, data: Path, beat: Callable[[], None], tablespaces: Path | None = None,
                 before_replay: Callable[[], None] = lambda: None, taken: int = 0) -> None:
        self.taken = taken  # the highest timeline in another repository that the new cluster will write to
        self.own, self.stanza, self.data = own, stanza, data
        self.beat, self.tablespaces, self.before_replay = beat, tablespaces, before_replay
        self.doing: Callable[[], str] = lambda: "starting"

    @property
    def programs(self) -> Path:
        """Those of the backup's major, once it is copied."""
        return majors.programs_for(self.data)

    def run(self, inventory: Inventory, moment: float = LATEST, falls_back: bool = True) -> Outcome:
        """Leaves a stopped database. For a moment, fails instead of ending before it at a gap."""
        first = way = plan(inventory, moment)
        failures: dict[str, BadBackup] = {}
        while True:
            try:
                outcome = self._restore(inventory, way, {"recovery_target_time": exact(moment)} if moment != LATEST else {})
                return outcome._replace(passed_over="; ".join(map(str, failures.values())))
            except BadBackup as error:
                failures[way.backup.label] = error
            way = plan(inventory, moment, frozenset(failures))
            if not falls_back or way.backup.label in failures:
                raise failures[first.backup.label]

    @contextlib.contextmanager
    def opened(self) -> Iterator[Server]:
        """Runs the restored database where only this program can reach it."""
        with temporary.folder() as scratch:
            with self._server(scratch).running("the restored database", self._settings(), self.beat):
                yield Server(self.own, str(scratch), PORT)

    def _restore(self, inventory: Inventory, way: Plan, target: dict[str, str]) -> Outcome:
        with temporary.folder() as scratch, contextlib.closing(Feed(scratch, self.stanza, self.data, way.segments)) as feed:
            retries.persist(self.stanza, lambda: self._copy(way, scratch), self.wait, lambda: size_of(self.data))
            self.before_replay()
            self._write_histories(inventory, way.timeline)
            self.doing = lambda: f"replaying WAL file {min(feed.position + 1, len(way.segments))} of {len(way.segments)} at most"
            outcome = self._replay(feed, way, target)
            before_drop = self._undo_drops(feed, "recovery_target_time" in target)
        if not before_drop:
            return outcome
        return self._restore(inventory, way, {"recovery_target_lsn": before_drop, "recovery_target_inclusive": "off"})

    def _undo_drops(self, feed: Feed, may_go_back: bool) -> str:
        """DROP DATABASE marks its database as invalid and deletes the files before it commits, so a restore replays that.

        Takes the mark back. If the files are gone, returns the position in the WAL before which a second restore must end.
        """
        with self.opened() as server:
            invalid = server.values(INVALID)
            for oid in (oid for oid, size in invalid if size):
                server.sql("UPDATE pg_database SET datconnlimit = -1 WHERE oid = %s", oid)
        gone = "|".join(oid for oid, size in invalid if not size)
        places: list[str] = []
        for segment in feed.segments[:feed.position + 1][-DROP_WITHIN:] if gone and may_go_back else ():
            file = retries.persist(self.stanza, functools.partial(feed.fetch, segment), self.wait)
            said = subprocess.run([f"{self.programs}/pg_waldump", "--rmgr=Database", file], capture_output=True, text=True)
            places += re.findall(rf"lsn: (\S+), prev \S+ desc: DROP dir.* \d+/(?:{gone})$", said.stdout, re.M)
        return places[0] if places else ""

    def _copy(self, way: Plan, scratch: Path) -> None:
        """Keeps the files that an earlier attempt has completed."""
        self.doing = lambda: f"copying the backup of {utc(way.backup.stopped)}: {amount(size_of(self.data))} of {amount(way.backup.size)}"
        end_restore_workers(self.data)
        (self.data / "postmaster.pid").unlink(missing_ok=True)
        options = ["--delta"] if any((self.data / name).exists() for name in ("backup.manifest", "PG_VERSION")) else []
        options += [f"--tablespace-map-all={self.tablespaces}"] if self.tablespaces else []
        # A restore empties the spool, and the real one may be in use.
        code, log = self._call([*self.stanza.command(), f"--pg1-path={self.data}", f"--spool-path={scratch}",
                                f"--set={way.backup.label}", "--target-timeline=current", "--recovery-option=restore_command=false",
                                "--protocol-timeout=86430", *options, "restore"], lambda _: None)
        if code != 0:
            raise _not_copied(way, pgbackrest.complaint(code, log), self.stanza.conf)
        # The file that it includes belongs to a node, and a lone container has none.
        conf = self.data / "postgresql.conf"
        conf.write_bytes(re.sub(rb"(?m)^include ", b"include_if_exists ", conf.read_bytes()))
        # Patroni leaves empty targets on a server that was a standby. PostgreSQL refuses any other target beside them.
        for file in filter(Path.exists, (conf, self.data / "postgresql.auto.conf")):
            file.write_bytes(re.sub(rb"(?mi)^\s*recovery_target(_lsn|_name|_time|_xid|_inclusive)?\b.*\n?", b"", file.read_bytes()))

    def wait(self, error: Failed) -> None:
        self.doing = lambda: f"waiting for the repository: {error}"
        if not self.tablespaces:
            print(f"The restore waits for the repository, and keeps what it has: {error}", flush=True)
        self.beat()

    def _write_histories(self, inventory: Inventory, target: int) -> None:
        """PostgreSQL gives the new timeline the first number without a history file. Placeholders keep it off the repository's numbers.

        They stay, because a node with an older copy fetches the history of every number up to the primary's.
        """
        wal = self.data / "pg_wal"
        for timeline in set(inventory.lineages[target].parts) - {1}:
            (wal / history_name(timeline)).write_text(format_history(timeline, inventory.forks))
        taken = max([*inventory.lineages, *inventory.histories, self.taken]) + LEFT_TO_OTHERS
        for timeline in range(target + 1, taken + 1):
            (wal / history_name(timeline)).touch()

    def _replay(self, feed: Feed, way: Plan, target: dict[str, str]) -> Outcome:
        settings = {"restore_command": feed.restore_command(), "recovery_target_timeline": str(way.timeline), **target}
        command = self._server(feed.scratch).command({**self._settings(), **settings})
        code, log = self._call(command, functools.partial(self._stop_when_ready, feed))
        times = re.findall("last completed transaction was at log time (.*)", log)
        end = times[-1] if times else f"the backup of {utc(way.backup.stopped)}"
        reached = parse_logged(times[-1]) if times else way.backup.stopped
        # PostgreSQL takes a damaged record, and an error of the repository, for the end of the WAL.
        stuck = feed.stuck_at()
        if target and code == 0:  # PostgreSQL has met a later transaction
            return Outcome(way, end, reached, "")
        feed.require_delivered()
        if code != 0 and "recovery ended before configured recovery target was reached" not in log:
            raise _blame(way, "does not start", fatal(log, code))
        damage = f"WAL file {stuck} is damaged, or belongs to another database" if stuck else ""
        missing = "; ".join(filter(None, (damage, way.missing)))
        if not target:
            return Outcome(way, end, reached, missing)
        if missing:
            raise Failed(f"the archive lacks WAL before that time: {missing}. It reaches {end}. Choose a time that is earlier, or latest")
        feed.rewind()
        return self._replay(feed, way, {})._replace(end=end, reached=reached)  # no transaction follows that time, so all belongs to it

    def _stop_when_ready(self, feed: Feed, postgres: child.Child) -> None:
        feed.read_ahead()
        if not (self.data / "recovery.signal").exists() and is_ready(self.data, feed.scratch):
            postgres.process.send_signal(signal.SIGINT)

    def _server(self, scratch: Path) -> PrivateServer:
        return PrivateServer(self.programs, self.data, scratch)

    def _settings(self) -> dict[str, str]:
        return {**SETTINGS, **(SCRATCH_SETTINGS if self.tablespaces else {}), "data_directory": str(self.data)}

    def _call(self, command: list[str], tend: Callable[[child.Child], None]) -> tuple[int, str]:
        with child.started(command) as running:
            def beat() -> None:
                self.beat()
                tend(running)

            if (code := running.wait(beat)) < 0:
                raise Cancelled(f"{Path(command[0]).name} was ended by signal {-code}")
            return code, running.log()


def _not_copied(way: Plan, said: str, conf: str) -> Failed:
    """Only damage counts against the backup. A repository that refuses or does not answer would do the same for an older one."""
    error = pgbackrest.failure(said, conf)
    if isinstance(error, Unavailable):
        return error
    if isinstance(error, Damaged):
        return _blame(way, "cannot be read", pgbackrest.sentence(said))
    return Failed(f"the backup of {utc(way.backup.stopped)} cannot be read: {error}")


def _blame(way: Plan, verb: str, reason: str) -> Failed:
    """An older backup does not help against a full disk."""
    return (Failed if "No space left" in reason else BadBackup)(f"the backup of {utc(way.backup.stopped)} {verb}: {reason}")
