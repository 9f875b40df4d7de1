"""Decides whether this node may take the free leader key. Nothing here reads a clock or talks to a server: race.py does that.

docs/internals/protocols/failover.md explains the rules, and the process Race in simulation/model/failover.pml checks them.
"""
import enum
from typing import Collection, Mapping, NamedTuple

from . import standing
from .standing import Standing, Standings

ABSENCE_LASTS = 10  # seconds. If the others have elected no leader by then, they may need the absent nodes.


class Sync(NamedTuple):
    """The key /sync."""
    listed: Collection[str] = ()  # its leader and its standbys
    quorum: int = 0  # a winner needs one vote more than this, and may count its own
    absent: Collection[str] = ()


class Node(NamedTuple):
    """What this node knows about itself, or what another one has answered."""
    name: str
    standing: Standing = Standing.VOTER
    priority: int = 1  # Patroni's tag failover_priority
    timeline: int = 0  # 0: unknown
    lsn: int = 0  # the end of the WAL on its disk. 0: unknown
    is_primary: bool = False
    may_receive: bool = False  # from the old primary, so its position can still grow
    may_lead: bool = True  # Patroni's tag nofailover and its watchdog allow it
    reaches_candidate: bool = True  # it can connect to this node's PostgreSQL


class Facts(NamedTuple):
    me: Node
    sync: Sync
    last_leader: str | None
    is_synchronous: bool  # /sync is in use
    needs_votes: bool  # and synchronous_mode is "quorum"
    is_named: bool = False  # this node is the candidate of `patronictl switchover` or `failover`
    is_switchover: bool = False
    is_paused: bool = False
    rivals: Standings = {}  # the nodes that could lead
    running_rivals: Standings = {}
    # Each of the following costs time, so it is only found out when decide() asks for it.
    has_looked: bool = False  # at its own WAL receiver and position
    lags: bool = False  # by more than maximum_lag_on_failover or check_timeline allow
    race_age: float = 0  # seconds
    sync_age: float = 0
    answers: list[Node] | None = None
    silent: Collection[str] = ()  # the nodes that were asked in vain
    is_decided: bool = False  # another node has taken the key meanwhile
    reaches_a_voter: bool | None = None
    published: Mapping[str, tuple[int, int]] | None = None  # the timeline and LSN of each vote for this revision of /sync


class Question(enum.Enum):
    OWN_POSITION = enum.auto()
    ANSWERS = enum.auto()
    LINKS_TO_VOTERS = enum.auto()
    PUBLISHED_VOTES = enum.auto()


class Action(enum.Enum):
    TAKE_KEY = "takes the leader key"
    RETRY = "does not take the leader key yet"
    FOLLOW = "does not take the leader key"


class Reason(enum.Enum):
    STILL_PRIMARY = "it still runs as the primary"
    REPLACED = "/sync names another primary"
    ORDERED = "an operator has named it"
    RECEIVES = "it may still confirm commits"
    NO_POSITION = "the end of its WAL is unknown"
    LAGS = "its WAL position or timeline is too far behind"
    ABSENT = "/sync names it as absent"
    OTHERS_GO_FIRST = "the synchronous standbys go first"
    UNREACHABLE = "the other nodes cannot reach it"
    DECIDED = "another node has won"
    NO_CALLBACK = "no voter can connect to its PostgreSQL"
    PRIMARY_ALIVE = "a primary is still alive"
    OTHER_IS_AHEAD = "another node is ahead"
    BETTER_STANDING = "a node with the same WAL has a better standing"
    HIGHER_PRIORITY = "a node with the same WAL has a higher priority"
    NO_OBJECTION = "no node objects"
    LAST_LEADER = "it was the last primary, and no node is ahead"
    ENOUGH_VOTES = "it has enough votes"
    TOO_FEW_VOTES = "it has too few votes"


class Verdict(NamedTuple):
    action: Action
    reason: Reason
    nodes: tuple[str, ...] = ()  # the node that objects, or those that have voted


def decide(facts: Facts) -> Verdict | Question:
    """Returns a question if the verdict depends on a fact that is still missing."""
    me, sync = facts.me, facts.sync

    # A running primary has all of its commits, unless it was replaced. A promotion writes /sync before anything else.
    if me.is_primary:
        if me.name in sync.absent:
            return Verdict(Action.FOLLOW, Reason.ABSENT)
        if facts.is_synchronous and me.name != facts.last_leader:
            return Verdict(Action.FOLLOW, Reason.REPLACED)
        return Verdict(Action.TAKE_KEY, Reason.STILL_PRIMARY)

    # The candidate of a switchover needs the same votes as any other. That of `patronictl failover` skips them.
    must_be_elected = facts.is_switchover and facts.needs_votes and not facts.is_paused
    if facts.is_named and not must_be_elected:
        return Verdict(Action.TAKE_KEY, Reason.ORDERED)

    # A standby stands only with a position that is known, and that cannot grow any more.
    if not facts.has_looked:
        return Question.OWN_POSITION
    if refusal := _refusal_to_stand(facts):
        return refusal

    if facts.is_decided:
        return Verdict(Action.FOLLOW, Reason.DECIDED)
    if facts.answers is None:
        return Question.ANSWERS

    # No voter could follow this node. If it reaches none of them either, the links are cut, and that says nothing about it.
    # After a while its standing decides instead, which rests on more evidence.
    is_unreached = bool(facts.answers) and not any(other.reaches_candidate for other in facts.answers)
    if is_unreached and facts.race_age < standing.IS_KNOWN_WITHIN:
        if facts.reaches_a_voter is None:
            return Question.LINKS_TO_VOTERS
        if facts.reaches_a_voter:
            return Verdict(Action.RETRY, Reason.NO_CALLBACK)

    # One objection ends the race. A listed node votes if it is not ahead, and can confirm no further commit.
    votes = [me.name] if me.name in sync.listed else []
    otherwise = Action.FOLLOW
    heard = [other for other in facts.answers if other.may_lead and not (other.is_primary and other.name in sync.absent)]
    for other in heard:
        if objection := _objection(other, facts):
            return Verdict(otherwise, objection, (other.name,))
        if _is_ahead(other, me):
            continue
        if facts.needs_votes and other.may_receive:
            otherwise = Action.RETRY  # it votes as soon as it has stopped its receiver
        elif other.lsn and other.name in sync.listed:
            votes.append(other.name)

    if not facts.needs_votes:
        return Verdict(Action.TAKE_KEY, Reason.NO_OBJECTION)
    if len(votes) <= sync.quorum and me.name == facts.last_leader and not any(_is_ahead(other, me) for other in heard):
        return Verdict(Action.TAKE_KEY, Reason.LAST_LEADER)

    # A vote in a member key is as good as a late answer. The voter saw no leader at this revision of /sync, and had stopped receiving.
    # It receives again only from a new leader, who writes /sync. If it is ahead, it cannot object, because it may have died since.
    silent = [name for name in facts.silent if name in sync.listed]
    if len(votes) <= sync.quorum and silent:
        if facts.published is None:
            return Question.PUBLISHED_VOTES
        votes += [name for name, position in facts.published.items() if name in silent and position <= (me.timeline, me.lsn)]

    # Any quorum + 1 of the listed nodes include one that has each acknowledged commit.
    if len(votes) > sync.quorum:
        return Verdict(Action.TAKE_KEY, Reason.ENOUGH_VOTES, tuple(votes))
    return Verdict(otherwise, Reason.TOO_FEW_VOTES, tuple(votes))


def left_out(absent: Collection[str], sync_age: float) -> Collection[str]:
    """The nodes that neither vote nor stand now."""
    return absent if sync_age < ABSENCE_LASTS else ()


def _refusal_to_stand(facts: Facts) -> Verdict | None:
    me, sync = facts.me, facts.sync
    if me.may_receive:
        return Verdict(Action.RETRY, Reason.RECEIVES)
    if not me.lsn:
        return Verdict(Action.FOLLOW, Reason.NO_POSITION)
    if facts.lags:
        return Verdict(Action.FOLLOW, Reason.LAGS)
    if me.name in left_out(sync.absent, facts.sync_age):
        return Verdict(Action.FOLLOW, Reason.ABSENT)
    # Without synchronous replication nobody waits, because only the node with the most WAL can win.
    is_outside = bool(sync.listed) and me.name not in sync.listed
    if is_outside and me.standing != Standing.VOTER and _gives_way(facts):
        return Verdict(Action.FOLLOW, Reason.OTHERS_GO_FIRST)
    # A node that has lost its database stays in /sync, so one that is down counts only for a while.
    rivals = facts.rivals if facts.race_age < standing.STARTS_WITHIN else facts.running_rivals
    if standing.must_not_lead(me.name, me.standing, rivals):
        return Verdict(Action.FOLLOW, Reason.UNREACHABLE)
    return None


def _objection(other: Node, facts: Facts) -> Reason | None:
    me, was_leader = facts.me, other.name == facts.last_leader
    if other.is_primary:
        return Reason.PRIMARY_ALIVE
    if _is_ahead(other, me):
        # The votes of the others decide against a node that does not stand, and against the last primary's unconfirmed WAL.
        stands = not standing.must_not_lead(other.name, other.standing, facts.running_rivals)
        return Reason.OTHER_IS_AHEAD if stands and not (facts.is_synchronous and was_leader) else None
    if was_leader or other.lsn != me.lsn or (facts.needs_votes and other.may_receive):
        return None
    if _share_timeline(other, me) and other.standing < me.standing and _gives_way(facts):
        return Reason.BETTER_STANDING
    is_voter = facts.needs_votes and other.name in facts.sync.listed
    if other.priority > me.priority and (is_voter or not facts.is_synchronous):
        return Reason.HIGHER_PRIORITY
    return None


def _gives_way(facts: Facts) -> bool:
    """True while nodes with a better standing go first. The candidate of a switchover never waits for them."""
    return facts.race_age < standing.OTHERS_GO_FIRST and not facts.is_named


def _share_timeline(one: Node, other: Node) -> bool:
    return one.timeline == other.timeline or not one.timeline or not other.timeline


def _is_ahead(one: Node, other: Node) -> bool:
    """An old timeline may be longer, but only the newest one has all acknowledged commits."""
    return one.lsn > other.lsn if _share_timeline(one, other) else one.timeline > other.timeline
