// Ballots and votes go through etcd only if gossip reaches too few voters.
#include "supervisor/core/etcd/ballot/etcd_relay.hpp"

#include <algorithm>

#include "supervisor/core/etcd/membership/planner_input.hpp"
#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

using State = BallotCollector::State;
using verdict::Choice;

// This node is the remover of three voters. Voter 3 is dead and under ballot. Voter 2 has not answered a ping of this node.
struct BallotThroughEtcd : ::testing::Test {
  BallotThroughEtcd() {
    core.dead(3);
    core.hold(lease);
    core.asked();
  }
  void open() {
    record::Change change{record::Kind::kRemove, MemberId{3}, node_id(3), "n3", "https://n3:2380", record::Rule::kUnlisted, ""};
    collector.open(core.now, core.observed(), change, true, core.out);
    opened = core.now.boot;
  }
  verdict::Vote vote(std::uint8_t voter, Choice choice) const { return core.vote(collector.certificate().ballot, voter, choice); }
  void take(std::uint8_t voter, Choice choice) { collector.take(core.now, core.observed(), vote(voter, choice)); }
  void write_vote(const verdict::Vote& vote) { core.etcd.put(record::vote_key("app", vote.voter), record::to_json(vote)); }
  // Node 2 answers a ping of this node.
  void answers() {
    for (gossip::Effect& effect : core.gossip.handle(core.now, gossip::ProbeNow{node_id(2), false})) {
      const auto* sent = std::get_if<gossip::SendTo>(&effect);
      const auto* ping = sent == nullptr ? nullptr : std::get_if<gossip::Ping>(&sent->message);
      if (ping == nullptr) continue;
      core.gossip.handle(core.now, gossip::Received{kRoute, gossip::Ack{ping->nonce, node_id(2), Incarnation{1}, {}, {}, {}}});
    }
  }
  // Ticks the collector and the relay. etcd answers at once.
  std::vector<Asked> tick() {
    collector.tick(core.now, core.observed(), core.out);
    relay.tick(core.now, core.observed(), lease.held_lease("app"), collector, core.out);
    const std::vector<Asked> asked = core.asked();
    for (const Asked& one : asked) answer(one);
    return asked;
  }
  void answer(const Asked& one) { answer(one, core.etcd.answer(one.call)); }
  void answer(const Asked& one, const etcd::Result& result) {
    relay.handle(core.now, core.observed(), std::get<RelayRequest>(one.purpose), result, collector);
  }
  void run(Duration time) {
    const TimePoint end = core.now.boot + time;
    while (core.now.boot < end) {
      core.pass(milliseconds(100));
      tick();
    }
  }
  bool in_etcd() const { return core.etcd.keys.count(record::referendum_key("app")) > 0; }
  std::uint64_t counted(const std::string& name) const {
    for (const auto* counters : {&collector.counters(), &relay.counters()}) {
      if (const auto found = counters->find(name); found != counters->end()) return found->second;
    }
    return 0;
  }
  CoreFixture core;
  RemoverLease lease;
  BallotCollector collector;
  EtcdRelay relay;
  TimePoint opened{};
};

TEST_F(BallotThroughEtcd, IsNotWrittenIfGossipDeliversVotes) {
  answers();
  open();
  tick();
  run(core.config.rules.evidence_wait);
  take(1, Choice::kAgree);
  take(2, Choice::kAgree);
  run(seconds(4));
  EXPECT_EQ(collector.state(), State::kAgreed);
  EXPECT_FALSE(in_etcd());
}

TEST_F(BallotThroughEtcd, IsWrittenWithRemoversLeaseIfVotesAreMissing) {
  answers();
  open();
  run(milliseconds(1200));
  EXPECT_FALSE(in_etcd());
  run(milliseconds(200));
  ASSERT_TRUE(in_etcd());
  const etcd::KeyValue& kv = core.etcd.keys.at(record::referendum_key("app"));
  EXPECT_EQ(record::ballot_from_json(kv.value).value(), collector.certificate().ballot);
  EXPECT_EQ(kv.lease, lease.held_lease("app")->id);
  EXPECT_EQ(counted("verdict.ballots_by_etcd"), 1U);
}

TEST_F(BallotThroughEtcd, IsNotWrittenAfterOwnVeto) {
  open();
  take(1, Choice::kVeto);
  run(seconds(3));
  EXPECT_EQ(collector.state(), State::kVetoed);
  EXPECT_FALSE(in_etcd());
}

TEST_F(BallotThroughEtcd, IsNotWrittenWithoutRemoverKey) {
  open();
  core.etcd.keys.erase(record::remover_key("app"));
  run(seconds(2));
  EXPECT_FALSE(in_etcd());
}

TEST_F(BallotThroughEtcd, VoteReadFromEtcdCountsAndIsReported) {
  open();
  run(milliseconds(1400));
  write_vote(vote(2, Choice::kAgree));
  take(1, Choice::kAgree);
  run(milliseconds(500));
  EXPECT_EQ(collector.state(), State::kAgreed);
  EXPECT_EQ(counted("verdict.votes_by_etcd"), 1U);
}

TEST_F(BallotThroughEtcd, VetoReadFromEtcdCounts) {
  open();
  run(milliseconds(1400));
  write_vote(vote(2, Choice::kVeto));
  run(milliseconds(500));
  EXPECT_EQ(collector.state(), State::kVetoed);
}

TEST_F(BallotThroughEtcd, VoteReadAfterTimeLimitDoesNotCount) {
  open();
  run(milliseconds(1400));
  take(1, Choice::kAgree);
  write_vote(vote(2, Choice::kAgree));
  core.pass(core.config.rules.ballot_bound - milliseconds(1500));
  relay.tick(core.now, core.observed(), lease.held_lease("app"), collector, core.out);
  const std::vector<Asked> asked = core.asked();
  ASSERT_EQ(calls<etcd::Range>(asked).size(), 1U);
  core.pass(milliseconds(500));  // the answer and the timers are late
  answer(asked[0]);
  EXPECT_EQ(collector.state(), State::kCollecting);
  tick();
  EXPECT_EQ(collector.state(), State::kNotEnough);
}

TEST_F(BallotThroughEtcd, VoteForEarlierBallotDoesNotCount) {
  open();
  run(milliseconds(1400));
  verdict::Vote old = vote(2, Choice::kAgree);
  run(seconds(5));
  ASSERT_EQ(collector.state(), State::kNotEnough);
  open();
  run(milliseconds(1400));
  ASSERT_EQ(counted("verdict.ballots_by_etcd"), 2U);
  write_vote(old);  // a delayed write
  take(1, Choice::kAgree);
  run(seconds(1));
  EXPECT_EQ(collector.state(), State::kCollecting);
  old.ballot = collector.certificate().ballot.id;  // its signature is still for the earlier ballot
  write_vote(old);
  run(seconds(1));
  EXPECT_EQ(collector.state(), State::kCollecting);
  EXPECT_EQ(counted("verdict.invalid_votes"), 1U);
}

TEST_F(BallotThroughEtcd, MalformedVoteIsReportedOnce) {
  open();
  run(milliseconds(1400));
  core.etcd.put(record::vote_key("app", MemberId{3}), "{\"half\":");
  write_vote(vote(2, Choice::kAgree));
  take(1, Choice::kAgree);
  run(seconds(1));
  EXPECT_EQ(collector.state(), State::kAgreed);
  EXPECT_EQ(counted("verdict.malformed_votes"), 1U);
}

TEST_F(BallotThroughEtcd, FailedWriteIsRepeatedAndReadsEndWithBallot) {
  open();
  core.pass(milliseconds(1400));
  relay.tick(core.now, core.observed(), lease.held_lease("app"), collector, core.out);
  const std::vector<Asked> asked = core.asked();
  ASSERT_EQ(calls<etcd::Txn>(asked).size(), 1U);
  answer(asked[0], failure(etcd::ErrorKind::kTimeout));
  run(milliseconds(600));
  EXPECT_TRUE(in_etcd());
  run(seconds(5));
  core.pass(seconds(1));
  EXPECT_TRUE(tick().empty());
  EXPECT_EQ(relay.next_deadline(), kNever);
}

// This node is voter 1. Node 2 has written a ballot about voter 3 to etcd.
struct VoteThroughEtcd : ::testing::Test {
  VoteThroughEtcd() {
    core.dead(3);
    ballot.id = core.random.nonce();
    ballot.opener = node_id(2);
    ballot.victim.member = MemberId{3};
    ballot.victim.node = node_id(3);
    ballot.electorate = core.view.electorate();
    put(ballot);
  }
  void put(const verdict::Ballot& what) {
    core.etcd.put(record::referendum_key("app"), record::to_json(what), etcd::LeaseId{5});
    core.read();
  }
  void answer_all() {
    for (const Asked& one : core.asked()) {
      relay.handle(core.now, core.observed(), std::get<RelayRequest>(one.purpose), core.etcd.answer(one.call), collector);
    }
  }
  verdict::Vote vote() const { return core.vote(ballot, 1, Choice::kAgree); }
  CoreFixture core;
  EtcdRelay relay;
  BallotCollector collector;
  verdict::Ballot ballot;
};

TEST_F(VoteThroughEtcd, BallotIsReturnedOnce) {
  const verdict::Ballot* arrived = relay.arrived(core.observed());
  ASSERT_NE(arrived, nullptr);
  EXPECT_EQ(*arrived, ballot);
  core.read();
  EXPECT_EQ(relay.arrived(core.observed()), nullptr);
}

TEST_F(VoteThroughEtcd, OwnBallotIsIgnored) {
  ballot.opener = node_id(1);
  put(ballot);
  EXPECT_EQ(relay.arrived(core.observed()), nullptr);
}

TEST_F(VoteThroughEtcd, VoteBelongsToLeaseOfItsBallot) {
  relay.write_vote(core.observed(), vote(), core.out);
  answer_all();
  const auto written = core.etcd.keys.find(record::vote_key("app", MemberId{1}));
  ASSERT_NE(written, core.etcd.keys.end());
  EXPECT_EQ(record::vote_from_json(written->second.value).value(), vote());
  EXPECT_EQ(written->second.lease, etcd::LeaseId{5});
  EXPECT_EQ(relay.counters().at("verdict.votes_left_in_etcd"), 1U);
}

TEST_F(VoteThroughEtcd, VoteIsNotWrittenIfItsBallotIsOver) {
  verdict::Ballot next = ballot;
  next.id = core.random.nonce();
  core.etcd.put(record::referendum_key("app"), record::to_json(next));  // this node has not read it yet
  relay.write_vote(core.observed(), vote(), core.out);
  answer_all();
  EXPECT_EQ(core.etcd.keys.count(record::vote_key("app", MemberId{1})), 0U);
  core.read();
  relay.write_vote(core.observed(), vote(), core.out);
  EXPECT_TRUE(core.asked().empty());
}

TEST_F(VoteThroughEtcd, MalformedBallotIsOnlyCounted) {
  core.etcd.put(record::referendum_key("app"), "?");
  core.read();
  core.read();
  EXPECT_EQ(relay.arrived(core.observed()), nullptr);
  EXPECT_EQ(core.view.malformed_referendums(), 1U);
  EXPECT_EQ(core.view.problem(), "");
}

// ---- voters that gossip does not reach ----

TEST(ReachableOnlyThroughEtcd, IfEtcdAnsweredAfterGossipMarkedVoterDead) {
  CoreFixture core;
  core.dead(3, seconds(5));
  core.liveness.answered(node_id(3), core.now.boot - seconds(6));
  EXPECT_FALSE(core.observed().reachable_only_through_etcd(core.now, node_id(3))) << "the answer came before the death";
  core.liveness.answered(node_id(3), core.now.boot);
  EXPECT_TRUE(core.observed().reachable_only_through_etcd(core.now, node_id(3)));
  const PlanInput input = gather(core.now, core.observed(), {}, {});
  EXPECT_TRUE(input.voters[2].etcd_answers);
  EXPECT_EQ(input.voters[2].silent_for, Duration::zero());
  core.pass(seconds(12));
  EXPECT_FALSE(core.observed().reachable_only_through_etcd(core.now, node_id(3)));
  EXPECT_EQ(gather(core.now, core.observed(), {}, {}).voters[2].silent_for, seconds(12)) << "the silence starts with the last answer";
}

TEST(ReachableOnlyThroughEtcd, NotIfGossipReachesVoter) {
  CoreFixture core;
  core.liveness.answered(node_id(3), core.now.boot);
  EXPECT_FALSE(core.observed().reachable_only_through_etcd(core.now, node_id(3)));
}

}  // namespace
}  // namespace fluxpg::supervisor::test
