"""The rules of the election and of /sync, without Patroni. The candidate is `a`, `b` is the other standby, and `p` was the primary."""
import pathlib
import sys
from typing import Any

import pytest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[4] / "database/patroni"))
from fluxpg_patroni.election import Action, Facts, Node, Question, Reason, Sync, Verdict, decide  # noqa: E402
from fluxpg_patroni.standing import Standing  # noqa: E402
from fluxpg_patroni.synchronous import safe_quorum  # noqa: E402

VOTER, NO_VOTE, UNREACHABLE = Standing.VOTER, Standing.NO_VOTE, Standing.UNREACHABLE
ALL = ["p", "a", "b"]
ASYNCHRONOUS = {"sync": Sync(), "is_synchronous": False, "needs_votes": False}
SWITCHOVER = {"is_named": True, "is_switchover": True}


def node(name: str, **changes: Any) -> Node:
    return Node(name, timeline=2, lsn=100)._replace(**changes)


def race(*answers: Node, **changes: Any) -> Facts:
    return Facts(node("a"), Sync(ALL, 1), "p", is_synchronous=True, needs_votes=True, has_looked=True,
                 answers=list(answers))._replace(**changes)


def takes(reason: Reason, *nodes: str) -> Verdict:
    return Verdict(Action.TAKE_KEY, reason, nodes)


def retries(reason: Reason, *nodes: str) -> Verdict:
    return Verdict(Action.RETRY, reason, nodes)


def follows(reason: Reason, *nodes: str) -> Verdict:
    return Verdict(Action.FOLLOW, reason, nodes)


B = node("b")
PRIMARY = node("a", is_primary=True)
UNREACHED = node("b", reaches_candidate=False)
WINS = takes(Reason.ENOUGH_VOTES, "a", "b")
ALONE = follows(Reason.TOO_FEW_VOTES, "a")

CASES = {
    "a primary takes its key back without a question": (race(me=PRIMARY, last_leader="a", has_looked=False), takes(Reason.STILL_PRIMARY)),
    "a replaced primary does not": (race(me=PRIMARY), follows(Reason.REPLACED)),
    "not even as a named candidate": (race(me=PRIMARY, is_named=True), follows(Reason.REPLACED)),
    "without /sync a primary was not replaced": (race(me=PRIMARY, **ASYNCHRONOUS), takes(Reason.STILL_PRIMARY)),
    "an absent primary never returns": (race(me=PRIMARY, last_leader="a", sync=Sync(ALL, 1, ["a"]), sync_age=600), follows(Reason.ABSENT)),

    "patronictl failover skips all questions": (race(is_named=True, has_looked=False), takes(Reason.ORDERED)),
    "a switchover needs votes": (race(**SWITCHOVER), ALONE),
    "a switchover wins with them": (race(B, **SWITCHOVER), WINS),
    "a switchover in a pause needs none": (race(**SWITCHOVER, is_paused=True), takes(Reason.ORDERED)),
    "nor does an asynchronous one": (race(**SWITCHOVER, **ASYNCHRONOUS), takes(Reason.ORDERED)),

    "a standby first looks at itself": (race(has_looked=False, answers=None), Question.OWN_POSITION),
    "then it asks the others": (race(answers=None), Question.ANSWERS),
    "it asks nobody while it may receive": (race(me=node("a", may_receive=True), answers=None), retries(Reason.RECEIVES)),
    "or without a position": (race(me=Node("a"), answers=None), follows(Reason.NO_POSITION)),
    "or if it lags": (race(lags=True, answers=None), follows(Reason.LAGS)),
    "an absent standby does not stand": (race(B, sync=Sync(ALL, 1, ["a"]), sync_age=9), follows(Reason.ABSENT)),
    "its absence ends": (race(B, sync=Sync(ALL, 1, ["a"]), sync_age=10), WINS),
    "an absent node votes once it is asked again": (race(B, sync=Sync(ALL, 1, ["b"]), sync_age=10), WINS),
    "a decided race is over": (race(B, is_decided=True), follows(Reason.DECIDED)),

    "one vote beside its own is enough": (race(B), WINS),
    "its own is not": (race(), ALONE),
    "five nodes need more": (race(B, sync=Sync([*ALL, "c", "d"], 2)), follows(Reason.TOO_FEW_VOTES, "a", "b")),
    "a candidate outside /sync has no vote": (race(B, sync=Sync(["p", "b"], 1)), follows(Reason.TOO_FEW_VOTES, "b")),
    "nor has another node outside it": (race(node("c")), ALONE),
    "a voter that is behind votes": (race(node("b", lsn=99)), WINS),
    "one without a position does not": (race(node("b", lsn=0)), ALONE),
    "one that may receive votes later": (race(node("b", may_receive=True)), retries(Reason.TOO_FEW_VOTES, "a")),
    "nobody waits for a vote that is not needed": (race(node("p", may_receive=True), B), WINS),
    "nofailover neither votes nor objects": (race(node("b", may_lead=False), node("p", may_lead=False, is_primary=True)), ALONE),
    "asynchronous replication needs no vote": (race(**ASYNCHRONOUS), takes(Reason.NO_OBJECTION)),

    "a longer WAL objects": (race(node("p"), node("b", lsn=101)), follows(Reason.OTHER_IS_AHEAD, "b")),
    "a newer timeline objects": (race(node("b", timeline=3, lsn=50)), follows(Reason.OTHER_IS_AHEAD, "b")),
    "a longer WAL on an old timeline votes": (race(node("b", timeline=1, lsn=200)), WINS),
    "an unknown timeline compares its length": (race(node("b", timeline=0, lsn=200)), follows(Reason.OTHER_IS_AHEAD, "b")),
    "also if it is the candidate's": (race(node("b", lsn=99), me=node("a", timeline=0)), WINS),
    "an objection after an early voter is tried again": (race(node("p", may_receive=True), node("b", lsn=101)),
                                                         retries(Reason.OTHER_IS_AHEAD, "b")),
    "a live primary objects": (race(node("p", is_primary=True), B), follows(Reason.PRIMARY_ALIVE, "p")),
    "an absent one does not": (race(node("p", is_primary=True), B, sync=Sync(ALL, 1, ["p"]), sync_age=600), WINS),
    "the last primary does not object with a longer WAL": (race(node("p", lsn=101), B), WINS),
    "nor does it vote then": (race(node("p", lsn=101)), ALONE),
    "without /sync it objects": (race(node("p", lsn=101), **ASYNCHRONOUS), follows(Reason.OTHER_IS_AHEAD, "p")),
    "the last primary needs no vote": (race(last_leader="a"), takes(Reason.LAST_LEADER)),
    "but it names those that it has": (race(B, last_leader="a"), WINS),
    "it needs votes if a node is ahead": (race(node("b", lsn=101, standing=UNREACHABLE), last_leader="a", running_rivals={"a": VOTER}),
                                          ALONE),

    "a silent voter may have published its vote": (race(silent=["b"]), Question.PUBLISHED_VOTES),
    "which is not read without need": (race(B, silent=["p"]), WINS),
    "a published vote counts": (race(silent=["b"], published={"b": (2, 100)}), WINS),
    "not if it is ahead": (race(silent=["b"], published={"b": (2, 101)}), ALONE),
    "or on a newer timeline": (race(silent=["b"], published={"b": (3, 50)}), ALONE),
    "or from outside /sync": (race(silent=["p", "c"], published={"c": (2, 100)}), ALONE),
    "or from a node that was not asked": (race(silent=["p"], published={"b": (2, 100)}), ALONE),

    "an unreached candidate tries the links": (race(UNREACHED), Question.LINKS_TO_VOTERS),
    "it waits if they work": (race(UNREACHED, reaches_a_voter=True, race_age=59), retries(Reason.NO_CALLBACK)),
    "a cut link blames nobody": (race(UNREACHED, reaches_a_voter=False), WINS),
    "one callback is enough": (race(UNREACHED, node("c")), WINS),
    "after a minute none is needed": (race(UNREACHED, race_age=60), WINS),

    "a tagged node outside /sync waits": (race(B, me=node("a", standing=NO_VOTE), sync=Sync(["p", "b"]), race_age=9),
                                          follows(Reason.OTHERS_GO_FIRST)),
    "for 10 s": (race(B, me=node("a", standing=NO_VOTE), sync=Sync(["p", "b"]), race_age=10), takes(Reason.ENOUGH_VOTES, "b")),
    "not if it is named": (race(B, me=node("a", standing=NO_VOTE), sync=Sync(["p", "b"]), **SWITCHOVER), takes(Reason.ENOUGH_VOTES, "b")),
    "not without /sync": (race(me=node("a", standing=NO_VOTE), **ASYNCHRONOUS), takes(Reason.NO_OBJECTION)),
    "an unreachable node does not stand": (race(me=node("a", standing=UNREACHABLE), rivals={"p": VOTER}, race_age=59),
                                           follows(Reason.UNREACHABLE)),
    "until the better one is down for a minute": (race(B, me=node("a", standing=UNREACHABLE), rivals={"p": VOTER}, race_age=60), WINS),
    "a running one counts for ever": (race(me=node("a", standing=UNREACHABLE), running_rivals={"b": VOTER}, race_age=600),
                                      follows(Reason.UNREACHABLE)),
    "an unreachable node does not object": (race(node("p"), node("b", lsn=101, standing=UNREACHABLE), running_rivals={"a": VOTER}),
                                            takes(Reason.ENOUGH_VOTES, "a", "p")),
    "a better standing wins a tie": (race(B, me=node("a", standing=NO_VOTE)), follows(Reason.BETTER_STANDING, "b")),
    "but only a tie": (race(node("b", lsn=99), me=node("a", standing=NO_VOTE)), WINS),
    "on the same timeline": (race(node("b", timeline=1), me=node("a", standing=NO_VOTE)), WINS),
    "in the first 10 s": (race(B, me=node("a", standing=NO_VOTE), race_age=10), WINS),
    "a higher priority wins a tie": (race(node("b", priority=2)), follows(Reason.HIGHER_PRIORITY, "b")),
    "not from outside /sync": (race(node("c", priority=2), B), WINS),
    "the last primary wins no tie": (race(node("p", priority=2), me=node("a", standing=NO_VOTE)), takes(Reason.ENOUGH_VOTES, "a", "p")),
    "nor does a node that may receive": (race(node("b", priority=2, may_receive=True)), retries(Reason.TOO_FEW_VOTES, "a")),
    "without votes a receiver does not matter": (race(node("b", priority=2, may_receive=True), **ASYNCHRONOUS),
                                                 follows(Reason.HIGHER_PRIORITY, "b")),
    "and is no reason to try again": (race(node("b", may_receive=True), node("c", lsn=101), **ASYNCHRONOUS),
                                      follows(Reason.OTHER_IS_AHEAD, "c")),
    "synchronous_mode without a quorum ignores priorities": (race(node("b", priority=2), needs_votes=False), takes(Reason.NO_OBJECTION)),
}


@pytest.mark.parametrize("case", CASES)
def test_verdict(case: str) -> None:
    facts, expected = CASES[case]
    assert decide(facts) == expected


def test_each_reason_has_a_case() -> None:
    assert {expected.reason for _, expected in CASES.values() if isinstance(expected, Verdict)} == set(Reason)


@pytest.mark.parametrize("listed, wanted, quorum, caught_up, expected", [
    ("ab", "b", 0, 1, 0),
    ("ab", "b", 0, 0, None),  # b lags, and would win without a vote
    ("ab", "bc", 1, 0, None),
    ("ab", "abc", 1, 1, 2),  # a new standby that lags only costs one more vote
    ("ab", "abc", 1, 3, 1),
])
def test_sync_does_not_shrink_to_standbys_that_lag(listed: str, wanted: str, quorum: int, caught_up: int, expected: int | None) -> None:
    assert safe_quorum(set(listed), set(wanted), quorum, caught_up) == expected
