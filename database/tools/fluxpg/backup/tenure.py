"""The primary renews its claim to the store, or watches the cluster that has it."""
import contextlib
import threading
import time

from ..common.report import Condition
from ..common.wal import history_name, parse_history
from . import claim, notes, origin, outside, pgbackrest, postgres, store, wal_queue, writer
from .claim import Claim, Role, Watch
from .errors import Failed
from .moments import parse_logged
from .settings import CONF, SOURCE, WAL, Settings

WHILE_WAITING = 5  # seconds between two looks
WITHOUT_POSTGRES = 120  # seconds for which the claim is renewed while PostgreSQL restarts
TIPS_EVERY = 60


def obstacle(own: Settings) -> str:
    """Two clusters that have begun a timeline of the same number cannot share a store: their files have the same names."""
    current, inventory = postgres.current_segment(own), store.read(own)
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
    tips = {timeline: last for timeline, last in store.tips(CONF).items() if int(timeline, 16) < origin.read().timeline}
    writer.write_claim(claim.taken(writer.read_claim(), origin.cluster(), time.time(), lent, tips))
    return True


def _used(own: Settings) -> str:
    """The time of RESTORE that has made this database. A restore of 0.2.0 has noted only when it ran, and how far it went."""
    if origin.read().name or not own.target:
        return origin.read().wish
    at, end = origin.restored()
    return own.wish if parse_logged(end) <= parse_logged(own.target) <= at else ""


class Tenure:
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
            try:
                self.step()
                self.error = ""
            except (Failed, OSError) as error:
                self.error = str(error)
            self.wake.wait(WHILE_WAITING if self.error or self.role == Role.WAITS or self.outside() == outside.FOR_NOW else claim.RENEW)

    def outside(self) -> Condition | None:
        """Why subscriptions, jobs and alerts are off."""
        return None if "off" not in self.notes else outside.BESIDE if self.notes.get("beside") else outside.FOR_NOW

    def step(self) -> None:
        if not self.is_primary:
            if time.monotonic() - self.primary_at < WITHOUT_POSTGRES and (found := writer.read_claim()):
                if found.cluster == origin.cluster():
                    writer.write_claim(found._replace(at=time.time()))
            return
        if self.notes.keys() - {"settings"}:
            with contextlib.suppress(Failed):  # a PostgreSQL that is too busy still has its store
                self.notes = notes.read(self.server)
        found = writer.read_claim()
        if writer.is_owner(found) and not self._gives_back(found):
            self._renew(found)
        else:
            self._watch()
        if self.outside() == outside.FOR_NOW:
            self._judge_source()

    def _become(self, role: Role) -> None:
        before, self.role = self.role, role
        writer.note(role)
        if role == Role.WRITES and before not in (None, role):
            postgres.wake_archiver(self.own)

    def _gives_back(self, found: Claim | None) -> bool:
        if not found or not found.tips or time.monotonic() - self.tips_at < TIPS_EVERY:
            return False
        if not claim.older_writer_lives(found, store.tips(CONF)):
            self.tips_at = time.monotonic()
            return False
        self.notes = notes.update(self.server, seen=True, copy=True)
        writer.write_claim(Claim(str(origin.database()), used=found.used, began=found.began))
        return True

    def _renew(self, found: Claim | None) -> None:
        if not found:
            found = Claim(origin.cluster())
        elif found.cluster != origin.cluster():
            found = claim.taken(found, origin.cluster(), time.time(), False, {})
        used = tuple(filter(None, dict.fromkeys([*found.used, _used(self.own)])))
        stuck_since = min(wal_queue.marked(WAL, "ready").values(), default=0)
        began = dict(found.began)
        if (restored := origin.read()).wish:
            began[restored.wish] = restored.timeline
        writer.write_claim(found._replace(at=time.time(), stuck_since=stuck_since, used=used, began=began))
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
        return not is_copy or store.last_commit(self.own, CONF) > origin.read().reached

    def _judge_source(self) -> None:
        if self.own.restore_from:
            self.source_watch = writer.look(self.source_watch, SOURCE)
            if self.source_watch.seen or (pgbackrest.info(SOURCE) and not writer.read_claim(SOURCE)):  # 0.2.0 may be idle
                self.notes = notes.update(self.server, beside=True)
                return
        if self.source_watch.silence >= claim.GONE if self.own.restore_from else self.role == Role.WRITES:
            outside.turn_on(self.server)
            self.notes = notes.read(self.server)
