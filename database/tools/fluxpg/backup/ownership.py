"""The primary renews its claim to the backup repository, or watches the cluster that has it. claim.py has the rules."""
import contextlib
import math
import threading
import time

from ..common import cluster
from ..common.report import Condition
from ..common.wal import history_name, parse_history
from . import activation, claim, eras, notes, old_records, origin, pgbackrest, postgres, repository, wal_queue, writer
from .claim import Claim, Role, Watch
from .eras import Era
from .errors import Failed
from .settings import SOURCE, WAL, Settings

WHILE_WAITING = 5  # seconds between two looks
WITHOUT_POSTGRES = 120  # seconds for which the claim is renewed while PostgreSQL restarts
CANNOT_TAKE = "this cluster cannot take the repository over"


def require_own_timelines(own: Settings) -> None:
    """Two clusters that have begun a timeline of the same number cannot share a repository: their files have the same names."""
    current, inventory = postgres.current_segment(own), repository.read(pgbackrest.own_stanza())
    if not current:
        raise Failed(f"{CANNOT_TAKE}: this node is no longer the primary")
    history = WAL / history_name(current.timeline)
    for timeline, fork in parse_history(current.timeline, history.read_text() if history.exists() else "").items():
        if inventory.forks.get(timeline, fork)[:2] != fork[:2]:
            raise Failed(f"{CANNOT_TAKE}: the other cluster has used timeline {timeline}, too. Restore again, or set another BACKUP_PATH")


def take(own: Settings, watch: Watch, may_return: bool) -> bool:
    """The claim counts if a later look still finds it, because another cluster may write one at the same time."""
    require_own_timelines(own)
    current = postgres.current_segment(own)
    if not current or writer.look(watch).sign != watch.sign:
        return False
    found = writer.read_claim()
    writer.write_claim(claim.taken(found, origin.cluster(), time.time(), may_return)._replace(eras=_with_own_era(found)))
    return True


def _with_own_era(found: Claim | None) -> tuple[Era, ...]:
    """The era begins when this database was made or restored, but not while another cluster still had the repository."""
    stanza = origin.stanza()
    if found and found.eras and found.eras[-1].stanza == stanza:
        return found.eras
    other_until = found.at if found and found.cluster != origin.cluster() else 0
    since = math.ceil(max(eras.made_at(stanza), origin.restored()[0], other_until))
    return eras.followed_by(writer.eras_of(found), Era(since, stanza, origin.first_timeline()))


def _prolong(found: Claim) -> None:
    """An upgrade is announced beforehand, because the new database may take writes and be lost before it reaches the repository."""
    now = time.time()
    if origin.is_upgrading():
        found = found._replace(eras=eras.followed_by(writer.eras_of(found), Era(math.ceil(now), eras.UPGRADING)))
    writer.write_claim(found._replace(at=now, by=cluster.patroni().get("name", "")))


def _own_restore_point(own: Settings) -> str:
    """The time of RESTORE that has made this database."""
    restored = origin.read()
    return restored.restore_point if restored.name else old_records.restore_point_without_origin(own, *origin.restored())


class Ownership:
    """Has a thread of its own, so that no other work delays the claim."""

    def __init__(self, own: Settings) -> None:
        self.own, self.server = own, postgres.live(own)
        self.role: Role | None = None  # None: no step has ended since this node became the primary
        self.notes: notes.Notes = {}  # as last read from the database, so that they outlast a failover
        self.error = ""  # of the last step
        self.watch = Watch()  # of the writer of this cluster's repository, while that is another cluster
        self.source_watch = Watch()  # of the writer of RESTORE_FROM
        self.primary_at = -float("inf")  # when this node was last known to be the primary
        self.is_primary = False
        self.wake = threading.Event()

    def follow(self, is_primary: bool) -> None:
        if is_primary and not self.is_primary:
            self.role, self.notes = None, notes.read(self.server)
            self.source_watch = writer.kept_watch()
            self.watch = Watch() if self.own.restore_from else self.source_watch
            writer.WATCH.unlink(missing_ok=True)
        was_primary, self.is_primary = self.is_primary, is_primary
        if is_primary:
            self.primary_at = time.monotonic()
        if is_primary and not was_primary:
            self.wake.set()

    def run(self) -> None:
        while True:
            self.wake.clear()
            was_upgrading = origin.is_upgrading()
            try:
                self.step()
                self.error = ""
            except (Failed, OSError) as error:
                self.error = str(error)
            self._sleep(was_upgrading)

    def _sleep(self, was_upgrading: bool) -> None:
        """The upgrade of a small database would fit between two renewals."""
        is_waiting = self.error or self.role == Role.WAITS or self.why_inactive() == activation.FOR_NOW
        for _ in range(WHILE_WAITING if is_waiting else claim.RENEW):
            if self.wake.wait(1) or origin.is_upgrading() != was_upgrading:
                return

    def why_inactive(self) -> Condition | None:
        """Why subscriptions, jobs and alerts are off."""
        if "off" not in self.notes:
            return None
        return activation.BESIDE if self.notes.get("beside") else activation.FOR_NOW

    def step(self) -> None:
        has_just_stopped = origin.is_upgrading() and not postgres.current_segment(self.own)
        if not self.is_primary or has_just_stopped:
            self._hold()
            return
        if self.notes.keys() - {"settings"}:
            with contextlib.suppress(Failed):  # a PostgreSQL that is too busy still has its repository
                self.notes = notes.read(self.server)
        found = writer.read_claim()
        found = found and writer.after_upgrade(found)
        if writer.is_owner(found):
            self._renew(found)
        else:
            self._watch()
        if self.why_inactive() == activation.FOR_NOW:
            self._judge_source()

    def _hold(self) -> None:
        """Keeps the claim while PostgreSQL restarts, and for as long as an upgrade takes."""
        if time.monotonic() - self.primary_at >= WITHOUT_POSTGRES:
            return
        if origin.is_upgrading():
            self.primary_at = time.monotonic()
        found = writer.read_claim()
        if found and found.cluster == origin.cluster():
            _prolong(found)

    def _become(self, role: Role) -> None:
        before, self.role = self.role, role
        writer.note(role)
        if role == Role.WRITES and before not in (None, role):
            postgres.wake_archiver(self.own)

    def _renew(self, found: Claim | None) -> None:
        known = _with_own_era(found)
        if not found:
            found = Claim(origin.cluster())
        elif found.cluster != origin.cluster():
            found = claim.taken(found, origin.cluster(), time.time(), may_return=False)
        restore_points = tuple(filter(None, dict.fromkeys([*found.restore_points, _own_restore_point(self.own)])))
        stuck_since = min(wal_queue.marked(WAL, "ready").values(), default=0)
        first_timelines = dict(found.first_timelines)
        if (restored := origin.read()).restore_point:
            first_timelines[restored.restore_point] = origin.first_timeline()
        _prolong(found._replace(stuck_since=stuck_since, restore_points=restore_points, first_timelines=first_timelines, eras=known))
        self._become(Role.WRITES)
        self.watch = Watch()
        if self.notes.keys() & {"copy", "seen"}:
            self.notes = notes.update(self.server, copy=None, seen=None)

    def _watch(self) -> None:
        if self.role in (None, Role.WRITES):
            self._become(Role.WAITS)
        self.notes = notes.read(self.server)
        self.watch = writer.look(self.watch._replace(seen=self.watch.seen or bool(self.notes.get("seen"))))
        is_copy = bool(self.notes.get("copy"))
        if self.watch.seen and not self.notes.get("seen"):
            self.notes = notes.update(self.server, seen=True, beside=True if "off" in self.notes else None)
        if self.watch.seen:
            self._become(Role.COPY if is_copy else Role.DISPLACED)
        else:
            self._become(Role.WAITS)
        if claim.may_take(self.watch, lambda: self._lacks_commits(is_copy)):
            take(self.own, self.watch, may_return=self.watch.seen)

    def _lacks_commits(self, is_copy: bool) -> bool:
        stanza = pgbackrest.own_stanza()
        if not is_copy or writer.read_eras()[-1].stanza != stanza.name:
            return True
        return repository.last_commit(stanza) > origin.read().reached

    def _judge_source(self) -> None:
        """Two clusters must not both run the subscriptions and jobs. So a restored one turns them on only when the original is gone."""
        if self.own.restore_from:
            self.source_watch = writer.look(self.source_watch, SOURCE)
            if self._source_may_live():
                self.notes = notes.update(self.server, beside=True)
                return
        if self._source_is_gone():
            activation.turn_on(self.server)
            self.notes = notes.read(self.server)

    def _source_may_live(self) -> bool:
        """The silence of a repository with backups and without a claim proves nothing, because its writer may be idle."""
        if self.source_watch.seen:
            return True
        return not writer.read_claim(SOURCE) and bool(repository.databases(SOURCE))

    def _source_is_gone(self) -> bool:
        if self.own.restore_from:
            return self.source_watch.silence >= claim.GONE
        return self.role == Role.WRITES  # this cluster has taken the original's repository over
