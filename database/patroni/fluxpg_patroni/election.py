"""Keeps a leader race from waiting for absent nodes, for the next loop, or for one request after the other."""
import concurrent.futures
import contextlib
import logging
import threading
import time
import urllib.parse
from typing import Any, Callable, Iterator

import urllib3

from . import callbacks, standing

logger = logging.getLogger(__name__)

ABSENCE_LASTS = 10  # seconds. If the others have elected no leader by then, they may need the absent nodes.
HURRY_LASTS = 30
QUICK_LOOP = 0.5
HEAD_START = 2  # of the candidate of a switchover


class Since:
    """Tells for how long a value has been the same."""

    def __init__(self) -> None:
        self._value: object = None
        self._changed = time.monotonic()

    def age(self, value: object) -> float:
        if value != self._value:
            self._value, self._changed = value, time.monotonic()
        return time.monotonic() - self._changed


class Election:
    def __init__(self, ha: Any) -> None:
        self._ha = ha
        self._sync, self._undecided = Since(), Since()
        self._race = Since()
        self._has_raced = False
        self._followed: object = None
        self.callbacks = callbacks.Callbacks()

    def left_out(self) -> tuple[str, ...]:
        """The nodes that neither vote nor stand now."""
        sync = self._ha.cluster.sync
        return tuple(sync.absent) if self._sync.age(sync.version) < ABSENCE_LASTS else ()

    def _age(self) -> float:
        last_leader = self._ha.old_cluster.leader
        # Without synchronous replication, only the last leader key tells one race from the next.
        return self._race.age((self._ha.cluster.sync.version, last_leader and last_leader.version))

    def gives_way(self) -> bool:
        """True while nodes with a better standing go first. The candidate of a switchover never waits for them."""
        ha = self._ha
        is_named = ha.cluster.failover and ha.cluster.failover.candidate == ha.state_handler.name
        return self._age() < standing.OTHERS_GO_FIRST and not is_named

    def stands_back(self) -> bool:
        """True if its standing keeps this node out of the race for now. It still votes."""
        ha = self._ha
        name = ha.state_handler.name
        if self.gives_way() and standing.lets_others_go_first(name, ha.patroni.tags, ha.cluster.sync):
            logger.info("The synchronous standbys go first in this election")
            return True
        if standing.must_not_lead(name, ha.patroni.tags, ha.cluster, may_still_start=self._age() < standing.STARTS_WITHIN):
            logger.info("This node does not stand, because the other nodes cannot reach it")
            return True
        return False

    def question(self) -> str | None:
        """The endpoint at which this node asks others for their status. In a race it asks for a callback, too."""
        if not self._ha.cluster.is_unlocked():
            return None
        return "patroni?" + urllib.parse.urlencode({"candidate": self._ha.state_handler.name})

    def awaits_callback(self, statuses: list[Any]) -> bool:
        """True while no voter could follow this node. Later its standing decides, which rests on more evidence."""
        return self._age() < standing.IS_KNOWN_WITHIN and self.callbacks.blame_this_node(statuses)

    def loses_tie(self, rival_tags: dict[str, Any]) -> bool:
        return standing.of(rival_tags) < standing.of(self._ha.patroni.tags) and self.gives_way()

    def hurries(self) -> bool:
        """True if this standby could win a race, or has won and must try its promotion again."""
        ha, postgresql = self._ha, self._ha.state_handler
        undecided = (ha.cluster.is_unlocked() or ha.has_lock(False)) and (postgresql.state, postgresql.role) == ("running", "replica")
        self._has_raced = undecided
        return self._undecided.age(undecided) < HURRY_LASTS and bool(undecided) and not ha.is_paused()

    def patience(self) -> urllib3.Timeout:
        """A busy voter gets more time if it has just promised, or if a race has had no winner. A dead one fails to connect."""
        needed = self.left_out() or (self._ha.cluster.is_unlocked() and self._has_raced)
        return urllib3.Timeout(connect=2, read=8 if needed else 2)

    def meets_new_leader(self) -> bool:
        """True once for each leader."""
        leader = self._ha.cluster.leader
        before, self._followed = self._followed, leader and leader.version
        return bool(leader) and before != self._followed


class MemberKey:
    """A standby does not wait for its member key and its lease. A newer value never arrives before an older one."""

    def __init__(self, ha: Any) -> None:
        self._ha = ha
        self._writer = concurrent.futures.ThreadPoolExecutor(1)
        self._writes: list[concurrent.futures.Future[None]] = []

    def write(self, data: dict[str, Any]) -> bool:
        dcs = self._ha.dcs
        self._writes = [write for write in self._writes if not write.cancel() and not write.done()]
        if dcs._client.is_patient():
            self._writes.append(self._writer.submit(self._renew_and_write, dcs, data))
            return True
        concurrent.futures.wait(self._writes)
        return bool(dcs.touch_member(data))

    @staticmethod
    def _renew_and_write(dcs: Any, data: dict[str, Any]) -> None:
        try:
            dcs.retry(dcs._do_refresh_lease, True)
            dcs.touch_member(data)
        except Exception as error:  # the next loop tries again
            logger.error("The member key was not renewed: %r", error)


def unless_beaten(cache: Any, txn: dict[str, Any], send: Callable[[], dict[str, Any]]) -> dict[str, Any] | None:
    """Returns etcd's answer to an attempt at the leader key, or None once another node has it and the attempt can no longer succeed."""
    def is_beaten() -> bool:
        expected = txn["compare"][1]
        rewritten = int((cache.get(expected["key"]) or {}).get("mod_revision", 0)) > int(expected["mod_revision"])
        return rewritten and (cache.get(cache._leader_key) or {}).get("value") not in (None, cache._name)

    if not cache:
        return send()
    sender = concurrent.futures.ThreadPoolExecutor(1)
    answer = sender.submit(send)
    sender.shutdown(wait=False)
    while not is_beaten():
        if concurrent.futures.wait([answer], 0.02).done:
            return None if is_beaten() else answer.result()
    return None


def unless_decided(dcs: Any, ask: Callable[[list[Any]], list[Any]], voters: list[Any]) -> list[Any] | None:
    """Returns the voters' answers, or None as soon as a node has taken the leader key."""
    cache = dcs._client._kv_cache
    answers: list[list[Any]] = []
    thread = threading.Thread(target=lambda: answers.append(ask(voters)), daemon=True)
    thread.start()
    while not cache.get(cache._leader_key):
        if not thread.is_alive():
            return answers[0]
        thread.join(0.02)
    return None


def wait_for_leader(dcs: Any) -> None:
    """Returns when another node has the leader key, or has had its time to take it."""
    cache, end = dcs._client._kv_cache, time.monotonic() + HEAD_START
    while (cache.get(cache._leader_key) or {}).get("value") in (None, cache._name) and time.monotonic() < end:
        time.sleep(0.02)


def wake_after(ha: Any, seconds: float) -> None:
    threading.Timer(seconds, ha.wakeup).start()


@contextlib.contextmanager
def renewing_lease(dcs: Any) -> Iterator[None]:
    def renew() -> None:
        with contextlib.suppress(Exception):  # taking the key tries again, and reports the error
            dcs.refresh_lease()
    thread = threading.Thread(target=renew, daemon=True)
    thread.start()
    try:
        yield
    finally:
        thread.join()
