"""The primary renews its claim to the store, or watches the cluster that has it."""
import contextlib
import math
import threading
import time

from ..common.report import Condition
from ..common.wal import history_name, parse_history
from . import claim, eras, notes, origin, outside, pgbackrest, postgres, store, wal_queue, writer
from .claim import Claim, Role, Watch
from .eras import Era
from .errors import Failed
from .moments import parse_logged
from .settings import SOURCE, WAL, Settings

WHILE_WAITING = 5  # seconds between two looks
WITHOUT_POSTGRES = 120  # seconds for which the claim is renewed while PostgreSQL restarts
TIPS_EVERY = 60


def obstacle(own: Settings) -> str:
    """Two clusters that have begun a timeline of the same number cannot share a store: their files have the same names."""
    current, inventory = postgres.current_segment(own), store.read(pgbackrest.own_stanza())
    if not current:
        return "this node is no longer the primary"
    history = WAL / history_name(current.timeline)
    for timeline, fork in parse_history(current.timeline, history.read_text() if history.exists() else "").items():
        if inventory.forks.get(timeline, fork)[:2] != fork[:2]:
            return f"the other cluster has used timeline {timeline}, too. Restore again, or set another BACKUP_PATH"
    return ""


def take(own: Settings, watch: Watch, lent: bool) -> bool:
    """The claim counts if a later look still finds it, because another cluster may write one at the same time."""
    if why := obstacle(own):
        raise Failed(f"this cluster cannot take the repository over: {why}")
    current = postgres.current_segment(own)
    if not current or writer.look(watch).sign != watch.sign:
        return False
    tips = {timeline: last for timeline, last in store.tips(pgbackrest.own_stanza()).items() if int(timeline, 16) < origin.first_timeline()}
    found = writer.read_claim()
    writer.write_claim(claim.taken(found, origin.cluster(), time.time(), lent, tips)._replace(eras=_with_own_era(found)))
    return True


def _with_own_era(found: Claim | None) -> tuple[Era, ...]:
    """The era begins when this database was made or restored, but not while another cluster still had the store."""
    stanza = origin.stanza()
    if found and found.eras and found.eras[-1].stanza == stanza:
        return found.eras
    other_until = found.at if found and found.cluster != origin.cluster() else 0
    since = math.ceil(max(eras.made_at(stanza), origin.restored()[0], other_until))
    return eras.followed_by(writer.eras_of(found), Era(since, stanza, origin.first_timeline()))


def _prolong(found: Claim) -> None:
    """The store learns of an upgrade beforehand, because the new database may take writes and be lost before it reaches the store."""
    now = time.time()
    if origin.is_upgrading():
        found = found._replace(eras=eras.followed_by(writer.eras_of(found), Era(math.ceil(now), eras.UPGRADING)))
    writer.write_claim(found._replace(at=now))


def _used(own: Settings) -> str:
    """The time of RESTORE that has made this database. A restore of 0.2.0 has noted only when it ran, and how far it went."""
    if origin.read().name or not own.target:
        return origin.read().restore_point
    at, end = origin.restored()
    return own.restore_point if parse_logged(end) <= parse_logged(own.target) <= at else ""


class Ownership:
    """Has a thread of its own, so that no other work delays the claim."""

    def __init__(self, own: Settings) -> None:
        self.own, self.server = own, postgres.live(own)
        self.role: Role | None = None
        self.notes: notes.Notes = {}
        self.error = ""
        self.watch = self.source_watch = Watch()
        self.primary_at = self.tips_at = -float("inf")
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
        is_waiting = self.error or self.role == Role.WAITS or self.outside() == outside.FOR_NOW
        for _ in range(WHILE_WAITING if is_waiting else claim.RENEW):
            if self.wake.wait(1) or origin.is_upgrading() != was_upgrading:
                return

    def outside(self) -> Condition | None:
        """Why subscriptions, jobs and alerts are off."""
        return None if "off" not in self.notes else outside.BESIDE if self.notes.get("beside") else outside.FOR_NOW

    def step(self) -> None:
        has_just_stopped = origin.is_upgrading() and not postgres.current_segment(self.own)
        if not self.is_primary or has_just_stopped:
            self._hold()
            return
        if self.notes.keys() - {"settings"}:
            with contextlib.suppress(Failed):  # a PostgreSQL that is too busy still has its store
                self.notes = notes.read(self.server)
        found = writer.read_claim()
        found = found and writer.after_upgrade(found)
        if writer.is_owner(found) and not self._gives_back(found):
            self._renew(found)
        else:
            self._watch()
        if self.outside() == outside.FOR_NOW:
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

    def _gives_back(self, found: Claim | None) -> bool:
        if not found or not found.tips or time.monotonic() - self.tips_at < TIPS_EVERY:
            return False
        if not claim.older_writer_lives(found, store.tips(pgbackrest.own_stanza())):
            self.tips_at = time.monotonic()
            return False
        self.notes = notes.update(self.server, seen=True, copy=True)
        writer.write_claim(Claim(str(origin.database()), used=found.used, began=found.began, eras=found.eras))
        return True

    def _renew(self, found: Claim | None) -> None:
        known = _with_own_era(found)
        if not found:
            found = Claim(origin.cluster())
        elif found.cluster != origin.cluster():
            found = claim.taken(found, origin.cluster(), time.time(), False, {})
        used = tuple(filter(None, dict.fromkeys([*found.used, _used(self.own)])))
        stuck_since = min(wal_queue.marked(WAL, "ready").values(), default=0)
        began = dict(found.began)
        if (restored := origin.read()).restore_point:
            began[restored.restore_point] = origin.first_timeline()
        _prolong(found._replace(stuck_since=stuck_since, used=used, began=began, eras=known))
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
        self._become(Role.WAITS if not self.watch.seen else Role.COPY if is_copy else Role.DISPLACED)
        if claim.may_take(self.watch, False) and claim.may_take(self.watch, self.watch.seen and self._lacks_commits(is_copy)):
            take(self.own, self.watch, lent=self.watch.seen)

    def _lacks_commits(self, is_copy: bool) -> bool:
        stanza = pgbackrest.own_stanza()
        if not is_copy or writer.read_eras()[-1].stanza != stanza.name:
            return True
        return store.last_commit(stanza) > origin.read().reached

    def _judge_source(self) -> None:
        if self.own.restore_from:
            self.source_watch = writer.look(self.source_watch, SOURCE)
            if self.source_watch.seen or (not writer.read_claim(SOURCE) and store.databases(SOURCE)):  # 0.2.0 may be idle
                self.notes = notes.update(self.server, beside=True)
                return
        if self.source_watch.silence >= claim.GONE if self.own.restore_from else self.role == Role.WRITES:
            outside.turn_on(self.server)
            self.notes = notes.read(self.server)
