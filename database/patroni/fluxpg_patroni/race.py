"""Gathers the facts for election.decide() and obeys it. A race does not wait for the next loop, or for one request after the other."""
import concurrent.futures
import contextlib
import logging
import threading
import time
import urllib.parse
from typing import Any, Callable, Iterable, Iterator

import urllib3
from patroni.collections import CaseInsensitiveSet

from . import callbacks, election, lost_timelines, receiver, standing
from .election import Action, Facts, Node, Question, Reason

logger = logging.getLogger(__name__)

HURRY_LASTS = 30  # seconds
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


class Race:
    def __init__(self, ha: Any) -> None:
        self._ha = ha
        self._sync, self._race, self._undecided = Since(), Since(), Since()
        self._has_raced = False
        self._followed: object = None
        self._vote: dict[str, int] = {}
        self.is_early = False  # the last verdict was Action.RETRY
        self.callbacks = callbacks.Callbacks()

    def is_won(self) -> bool:
        """Patroni's is_healthiest_node() looks at pauses and requests, and then calls may_take_key() with the nodes to ask."""
        ha, postgresql = self._ha, self._ha.state_handler
        self.is_early = False
        needs_votes = ha.quorum_commit_mode_is_active()
        if needs_votes and not ha.is_paused() and not postgresql.is_primary() and receiver.may_receive(postgresql.query):
            receiver.stop(postgresql)
            receiver.wait_until_detached(postgresql, postgresql.query)
        with _renewing_lease(ha.dcs):
            has_won = bool(ha.is_healthiest_node())
        if has_won and needs_votes and self._is_named() and not ha.cluster.failover.leader:
            # `patronictl failover` may lose commits. /sync gets this mark with the key, so the promotion skips timeline numbers.
            ha.dcs.known_sync = ha.cluster.sync._replace(leader=lost_timelines.LOST_PRIMARY)
        return has_won

    def may_take_key(self, members: Iterable[Any] = (), checks_lag: bool = False, old_leader: Any = None, is_primary: bool = False) -> bool:
        ha = self._ha
        facts = self._from_keys(old_leader, is_primary)
        statuses: list[Any] = []
        while isinstance(verdict := election.decide(facts), Question):
            match verdict:
                case Question.OWN_POSITION:
                    facts = self._with_own_position(facts, checks_lag)._replace(has_looked=True)
                case Question.ANSWERS:
                    answered = unless_decided(ha.dcs, ha.fetch_nodes_statuses, [each for each in members if _is_asked(each, facts)])
                    statuses = [each for each in answered or [] if each.reachable]
                    facts = facts._replace(answers=[node_of(each) for each in statuses], is_decided=answered is None, race_age=self._age(),
                                           silent=[each.member.name for each in answered or [] if not each.reachable])
                case Question.LINKS_TO_VOTERS:
                    reaches = any(self.callbacks.reaches(each.member, callbacks.CONNECT_TIMEOUT) for each in statuses)
                    facts = facts._replace(reaches_a_voter=reaches, race_age=self._age())
                case Question.PUBLISHED_VOTES:
                    facts = facts._replace(published=self._published_votes())

        logger.log(logging.WARNING if verdict.reason is Reason.PRIMARY_ALIVE else logging.INFO, "This node %s, because %s%s",
                   verdict.action.value, verdict.reason.value, f" ({', '.join(verdict.nodes)})" if verdict.nodes else "")
        self.is_early = verdict.action is Action.RETRY
        if verdict.action is Action.FOLLOW and facts.is_named and not is_primary:
            logger.warning("switchover: this node may lack commits, so an ordinary election decides")
            ha.dcs.manual_failover("", "", version=ha.cluster.failover.version)
        return verdict.action is Action.TAKE_KEY

    def _from_keys(self, old_leader: Any, is_primary: bool) -> Facts:
        ha, cluster, sync = self._ha, self._ha.cluster, self._ha.cluster.sync
        return Facts(me=Node(ha.state_handler.name, standing.of(ha.patroni.tags), ha.patroni.failover_priority, is_primary=is_primary),
                     sync=election.Sync(CaseInsensitiveSet(sync.members), sync.quorum, sync.absent),
                     last_leader=sync.leader if ha.sync_mode_is_active() else old_leader and old_leader.name,
                     is_synchronous=ha.sync_mode_is_active(), needs_votes=ha.quorum_commit_mode_is_active(),
                     is_named=self._is_named(), is_switchover=bool(cluster.failover and cluster.failover.leader), is_paused=ha.is_paused(),
                     rivals=standing.rivals(cluster, may_still_start=True), running_rivals=standing.rivals(cluster, may_still_start=False))

    def _with_own_position(self, facts: Facts, checks_lag: bool) -> Facts:
        ha, postgresql, cluster = self._ha, self._ha.state_handler, self._ha.cluster
        if facts.needs_votes and receiver.may_receive(postgresql.query):
            return facts._replace(me=facts.me._replace(may_receive=True))
        position = postgresql.wal_end.ask(postgresql, postgresql.query, postgresql.replica_cached_timeline(None))
        if not position:
            return facts
        if facts.needs_votes and facts.me.name in facts.sync.listed:
            self._vote = {"timeline": position.timeline, "lsn": position.lsn, "sync_revision": int(cluster.sync.version)}
        facts = facts._replace(me=facts.me._replace(timeline=position.timeline, lsn=position.lsn))
        if (checks_lag and ha.is_lagging(position.lsn)) or self._is_on_old_timeline():
            return facts._replace(lags=True)
        # These clocks start at the first look, so a node's waits begin when it could first stand.
        return facts._replace(race_age=self._age(), sync_age=self._sync.age(cluster.sync.version))

    def _is_on_old_timeline(self) -> bool:
        ha = self._ha
        if ha.is_standby_cluster() or not ha.check_timeline():
            return False
        timeline = ha.state_handler.replica_cached_timeline(ha.cluster.timeline)
        return bool(timeline is None or timeline < ha.cluster.timeline)

    def _published_votes(self) -> dict[str, tuple[int, int]]:
        """The keys are read again, because a vote may have arrived while this node waited for a connection."""
        votes = {}
        for member in self._ha.dcs.get_cluster().members:
            match member.data.get("vote"):
                case {"timeline": int(timeline), "lsn": int(lsn)} as vote if self._is_current(vote):
                    votes[member.name] = (timeline, lsn)
        return votes

    def own_vote(self) -> dict[str, int] | None:
        """For the member key, where a candidate finds it if this node accepts no connections."""
        return self._vote if self._is_current(self._vote) else None

    def _is_current(self, vote: dict[str, Any]) -> bool:
        sync = self._ha.cluster.sync
        return bool(vote) and not sync.is_empty and vote.get("sync_revision") == int(sync.version)

    def _is_named(self) -> bool:
        failover = self._ha.cluster.failover
        return bool(failover and failover.candidate == self._ha.state_handler.name)

    def _age(self) -> float:
        last_leader = self._ha.old_cluster.leader
        # Without synchronous replication, only the last leader key tells one race from the next.
        return self._race.age((self._ha.cluster.sync.version, last_leader and last_leader.version))

    def question(self) -> str | None:
        """The endpoint at which this node asks others for their status. In a race it asks for a callback, too."""
        if not self._ha.cluster.is_unlocked():
            return None
        return "patroni?" + urllib.parse.urlencode({"candidate": self._ha.state_handler.name})

    def hurries(self) -> bool:
        """True if this standby could win a race, or has won and must try its promotion again."""
        ha, postgresql = self._ha, self._ha.state_handler
        undecided = (ha.cluster.is_unlocked() or ha.has_lock(False)) and (postgresql.state, postgresql.role) == ("running", "replica")
        self._has_raced = undecided
        return self._undecided.age(undecided) < HURRY_LASTS and bool(undecided) and not ha.is_paused()

    def patience(self) -> urllib3.Timeout:
        """A busy voter gets more time if it has just promised, or if a race has had no winner. A dead one fails to connect."""
        sync = self._ha.cluster.sync
        needed = election.left_out(sync.absent, self._sync.age(sync.version)) or (self._ha.cluster.is_unlocked() and self._has_raced)
        return urllib3.Timeout(connect=2, read=8 if needed else 2)

    def meets_new_leader(self) -> bool:
        """True once for each leader."""
        leader = self._ha.cluster.leader
        before, self._followed = self._followed, leader and leader.version
        return bool(leader) and before != self._followed


def _is_asked(member: Any, facts: Facts) -> bool:
    is_voter = facts.needs_votes and member.name in facts.sync.listed
    is_left_out = member.name in election.left_out(facts.sync.absent, facts.sync_age)
    return member.name != facts.me.name and bool(member.api_url) and (is_voter or not member.nofailover) and not is_left_out


def node_of(status: Any) -> Node:
    """Takes an answer of the REST API. A voter that has not seen the candidate's member key yet has not tried to reach it."""
    return Node(status.member.name, standing.of(status.tags), status.failover_priority, status.timeline or 0, status.wal_position,
                is_primary=status.in_recovery is False, may_receive=status.data.get("may_receive", True),
                may_lead=status.failover_limitation() is None, reaches_candidate=status.data.get("reaches_candidate", True))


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
def _renewing_lease(dcs: Any) -> Iterator[None]:
    def renew() -> None:
        with contextlib.suppress(Exception):  # taking the key tries again, and reports the error
            dcs.refresh_lease()
    thread = threading.Thread(target=renew, daemon=True)
    thread.start()
    try:
        yield
    finally:
        thread.join()
