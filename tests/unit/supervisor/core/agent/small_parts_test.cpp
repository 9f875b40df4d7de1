#include "supervisor/core/etcd/membership/eviction_pause.hpp"
#include "supervisor/core/etcd/membership/planner_input.hpp"
#include "supervisor/core/observation/attestation.hpp"
#include "supervisor/core/observation/local_health.hpp"
#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

// ---- another node at the address of a dead voter ----

// Node 4 has no data. It runs at the address of node 3, which is dead and still listed.
struct NodeAtSameAddress : ::testing::Test {
  NodeAtSameAddress() {
    core.dead(3);
    gossip::NodeInfo info = info_of(4);
    info.address = address_of(3);
    core.hears(info, gossip::State::kAlive, seconds(30));
  }
  // Node 4 answers a ping of this node.
  void answers() {
    for (gossip::Effect& effect : core.gossip.handle(core.now, gossip::ProbeNow{node_id(4), false})) {
      const auto* sent = std::get_if<gossip::SendTo>(&effect);
      const auto* ping = sent == nullptr ? nullptr : std::get_if<gossip::Ping>(&sent->message);
      if (ping == nullptr || sent->to != gossip::Destination(Endpoint{address_of(3), 7946})) continue;
      core.gossip.handle(core.now, gossip::Received{kRoute, gossip::Ack{ping->nonce, node_id(4), Incarnation{1}, {}, {}, {}}});
    }
  }
  discovery::Presence presence() const { return core.observed().presence(core.now, node_id(3)); }
  CoreFixture core;
};

TEST_F(NodeAtSameAddress, MakesDeadVoterUnlisted) {
  answers();
  EXPECT_EQ(presence(), discovery::Presence::kUnlisted);
  EXPECT_NE(core.observed().describe_presence(core.now, node_id(3)).find("another node"), std::string::npos);
}

// All daemons were killed soon after the bootstrap, and node 3 lost its disk. Gossip therefore does not know it.
TEST_F(NodeAtSameAddress, MakesVoterKnownOnlyFromEtcdUnlisted) {
  core.never_heard(3);
  answers();
  EXPECT_EQ(presence(), discovery::Presence::kUnlisted);
}

TEST_F(NodeAtSameAddress, MustAnswerThisNode) { EXPECT_EQ(presence(), discovery::Presence::kListed); }

TEST_F(NodeAtSameAddress, MustHaveAnsweredRecently) {
  answers();
  core.pass(seconds(16));
  EXPECT_EQ(presence(), discovery::Presence::kListed);
}

TEST_F(NodeAtSameAddress, MustNotBeMember) {
  gossip::NodeInfo info = core.member_info(4);
  info.member = MemberId{4};
  info.address = address_of(3);
  core.hears(info, gossip::State::kAlive, seconds(30));
  answers();
  EXPECT_EQ(presence(), discovery::Presence::kListed) << "the dead voter announced a wrong address";
}

TEST_F(NodeAtSameAddress, DoesNotMatterWhileVoterIsAlive) {
  core.hears(core.member_info(3));
  answers();
  EXPECT_EQ(presence(), discovery::Presence::kListed);
}

// ---- input of the planner ----

TEST(PlannerInput, SilenceStartsWhenGossipMarksVoterDead) {
  CoreFixture core;
  core.dead(3, seconds(42));
  const PlanInput input = gather(core.now, core.observed(), {}, {});
  ASSERT_EQ(input.voters.size(), 3U);
  EXPECT_TRUE(input.voters[0].alive);
  EXPECT_TRUE(input.voters[1].alive);
  EXPECT_FALSE(input.voters[2].alive);
  EXPECT_EQ(input.voters[2].silent_for, seconds(42));
}

// A remover that was isolated does not know how long the others were silent. It must not evict them as soon as it is back.
TEST(PlannerInput, SilenceCountsOnlyWhileMajorityIsHeard) {
  CoreFixture core;
  core.dead(3, seconds(42));
  core.majority_heard_since = core.now.boot - seconds(3);
  EXPECT_EQ(gather(core.now, core.observed(), {}, {}).voters[2].silent_for, seconds(3));
  core.majority_heard_since = kNever;
  EXPECT_EQ(gather(core.now, core.observed(), {}, {}).voters[2].silent_for, Duration::zero());
}

TEST(PlannerInput, HalfOfVotersIsNoMajority) {
  CoreFixture core(4);
  core.dead(4);
  EXPECT_TRUE(core.observed().hears_majority(core.now));
  core.dead(3);
  EXPECT_FALSE(core.observed().hears_majority(core.now));
  core.liveness.answered(node_id(3), core.now.boot);
  EXPECT_TRUE(core.observed().hears_majority(core.now)) << "its etcd answers";
}

TEST(PlannerInput, SuspectCountsAsAlive) {
  CoreFixture core;
  core.hears(core.member_info(3), gossip::State::kSuspect, seconds(1));
  EXPECT_TRUE(gather(core.now, core.observed(), {}, {}).voters[2].alive);
}

TEST(PlannerInput, MemberWithoutNodeIsSilentSinceItWasNoticed) {
  CoreFixture core;
  core.never_heard(3);
  core.unclaimed[MemberId{3}] = core.now.boot - seconds(7);
  const PlanInput input = gather(core.now, core.observed(), {}, {});
  EXPECT_FALSE(input.voters[2].alive);
  EXPECT_EQ(input.voters[2].silent_for, seconds(7));
  EXPECT_EQ(input.voters[2].presence, discovery::Presence::kListed) << "its address is looked up in etcd";
}

TEST(PlannerInput, EtcdSilenceBeforeOwnStartDoesNotCount) {
  CoreFixture core;
  core.liveness = {};
  core.started = core.now.boot - seconds(20);
  EXPECT_EQ(gather(core.now, core.observed(), {}, {}).voters[2].etcd_silent_for, seconds(20));
}

TEST(PlannerInput, ReturnOfDaemonRestartsEtcdSilence) {
  CoreFixture core;
  core.liveness = {};
  core.liveness.note(node_id(3), core.now.boot - minutes(25));
  core.liveness.died(node_id(3), core.now.boot - minutes(20));
  core.liveness.returned(node_id(3), core.now.boot - seconds(4));
  EXPECT_EQ(gather(core.now, core.observed(), {}, {}).voters[2].etcd_silent_for, seconds(4));
}

TEST(PlannerInput, CrashLoopDoesNotRestartEtcdSilence) {
  CoreFixture core;
  core.liveness = {};
  core.liveness.note(node_id(3), core.now.boot - minutes(9));
  for (int i = 20; i > 0; --i) {
    core.liveness.died(node_id(3), core.now.boot - seconds(20 * i + 3));
    core.liveness.returned(node_id(3), core.now.boot - seconds(20 * i));
  }
  EXPECT_EQ(gather(core.now, core.observed(), {}, {}).voters[2].etcd_silent_for, minutes(9));
}

// The input after each live node without a seat has answered a ping.
PlanInput after_pings(CoreFixture& core) {
  for (std::uint8_t node = 9; node <= 12; ++node) {
    if (core.observed().alive(node_id(node))) core.answers_a_probe(node);
  }
  return gather(core.now, core.observed(), {}, {});
}

TEST(PlannerInput, LiveNonMemberIsJoiningNode) {
  CoreFixture core;
  core.lists({1, 2, 3, 9});
  core.pass(minutes(1));
  core.hears(info_of(9), gossip::State::kAlive, minutes(2));
  const PlanInput input = after_pings(core);
  ASSERT_EQ(input.newcomers.size(), 1U);
  EXPECT_EQ(input.newcomers[0].node, node_id(9));
  EXPECT_EQ(input.newcomers[0].alive_for, minutes(2));
  EXPECT_EQ(input.newcomers[0].listed_for, minutes(1));
  EXPECT_TRUE(input.newcomers[0].fresh);
}

TEST(PlannerInput, DeadStoppingOrLeavingNodeDoesNotJoin) {
  CoreFixture core;
  core.hears(info_of(9), gossip::State::kDead, seconds(1));
  gossip::NodeInfo stopping = info_of(10);
  stopping.stopping = true;
  core.hears(stopping);
  gossip::NodeInfo left = info_of(12);
  left.leaving = true;
  core.hears(left);
  EXPECT_TRUE(after_pings(core).newcomers.empty());
  core.hears(info_of(11));
  EXPECT_EQ(after_pings(core).newcomers.at(0).listed_for, Duration::zero());
}

TEST(PlannerInput, NodeThatWasRemovedAsLearnerJoinsLast) {
  CoreFixture core;
  core.hears(info_of(9));
  core.hears(info_of(10));
  const auto first = [&core] { return after_pings(core).newcomers.at(0).node; };
  ASSERT_EQ(first(), node_id(9));
  record::Record removal;
  removal.change = {record::Kind::kRemove, MemberId{9}, node_id(9), "n9", "", record::Rule::kGhostLearner, "silent"};
  removal.outcome = record::Outcome::kDone;
  core.etcd.put(record::history_key("app", Epoch{1}), record::to_json(removal));
  core.view = EtcdView("app", 200);
  core.read();
  ASSERT_EQ(core.view.history().size(), 1U);
  EXPECT_EQ(first(), node_id(10));
}

TEST(PlannerInput, PostgresDataOfSameClusterDoesNotPreventJoining) {
  CoreFixture core;
  gossip::NodeInfo returned = info_of(9);  // evicted, and its etcd data was archived
  returned.data = gossip::DataState::kOnlyPostgres;
  returned.cluster = kCluster;
  core.hears(returned);
  EXPECT_TRUE(after_pings(core).newcomers.at(0).fresh);
  returned.cluster = ClusterId{0xbad};
  core.hears(returned);
  EXPECT_FALSE(after_pings(core).newcomers.at(0).fresh) << "data of another cluster must not be overwritten";
  returned.cluster = {};
  core.hears(returned);
  EXPECT_FALSE(after_pings(core).newcomers.at(0).fresh);
  core.etcd.put(record::patroni_config_key("app"), "{}");
  core.etcd.put(record::patroni_initialize_key("app"), "7001");
  core.read();
  for (const char* const database : {"7001", "7002"}) {  // it lost etcd's volume, but not PostgreSQL's
    returned.system_id = database;
    core.hears(returned);
    EXPECT_EQ(after_pings(core).newcomers.at(0).fresh, database == std::string("7001")) << database;
  }
}

// The learner's host may have failed just after its etcd caught up.
TEST(PlannerInput, LearnerIsInSyncOnlyIfItsDaemonAnswers) {
  CoreFixture core(4);
  core.etcd.members[3].learner = true;
  core.read();
  LearnerProgress watch;
  const auto in_sync = [&] {
    for (int i = 0; i < 2; ++i) {
      watch.asked(core.now, MemberId{4}, 100);
      watch.answered(core.now, MemberId{4}, 100);
    }
    return gather(core.now, core.observed(), watch, {}).learners.at(0).in_sync;
  };
  core.answers_a_probe(4);
  EXPECT_TRUE(in_sync());
  core.pass(seconds(3));
  EXPECT_FALSE(in_sync());
}

TEST(PlannerInput, OperatorOrPatroniPausesEvictions) {
  CoreFixture core;
  EXPECT_FALSE(gather(core.now, core.observed(), {}, {}).paused);
  core.etcd.put(record::paused_key("app"), "{}");
  core.read();
  EXPECT_TRUE(gather(core.now, core.observed(), {}, {}).paused);
  core.etcd.keys.erase(record::paused_key("app"));
  core.etcd.put(record::patroni_config_key("app"), R"({"pause":true})");
  core.read();
  EXPECT_TRUE(gather(core.now, core.observed(), {}, {}).paused);
}

// ---- health of this node ----

struct HealthFixture {
  Now now{TimePoint(seconds(100)), SteadyPoint(seconds(100)), WallPoint(seconds(100))};
  LocalHealth health{now};
  void note(Duration boot, Duration steady, Duration wall, TimePoint promised = kNever) {
    now = {now.boot + boot, now.steady + steady, now.wall + wall};
    health.note(now, promised, seconds(5));
  }
  bool healthy() const { return health.unwell(now).empty(); }
};

TEST(LocalHealth, PunctualTimersAreHealthy) {
  HealthFixture fixture;
  for (int i = 0; i < 20; ++i) fixture.note(seconds(1), seconds(1), seconds(1), fixture.now.boot + seconds(1));
  EXPECT_TRUE(fixture.healthy());
}

TEST(LocalHealth, SuspensionIsUnhealthyForFiveSeconds) {
  HealthFixture fixture;
  fixture.note(seconds(30), seconds(1), seconds(30));
  EXPECT_NE(fixture.health.unwell(fixture.now).find("suspension"), std::string::npos);
  fixture.note(seconds(4), seconds(4), seconds(4));
  EXPECT_FALSE(fixture.healthy());
  fixture.note(seconds(1), seconds(1), seconds(1));
  EXPECT_TRUE(fixture.healthy());
}

TEST(LocalHealth, TimerLateByMoreThanOneSecondIsUnhealthy) {
  HealthFixture fixture;
  fixture.note(seconds(2), seconds(2), seconds(2), fixture.now.boot + seconds(1));
  EXPECT_TRUE(fixture.healthy());
  fixture.note(seconds(2), seconds(2), seconds(2), fixture.now.boot + milliseconds(999));
  EXPECT_NE(fixture.health.unwell(fixture.now).find("late"), std::string::npos);
}

TEST(LocalHealth, JumpingClockIsUnhealthyOnlySometimes) {
  HealthFixture fixture;
  int healthy = 0;
  for (int i = 0; i < 60; ++i) {
    fixture.note(seconds(1), seconds(1), seconds(i % 2 == 0 ? 10 : -10));
    if (fixture.healthy()) ++healthy;
  }
  EXPECT_GT(healthy, 20);
  EXPECT_LT(healthy, 60);
}

// ---- signed etcd status ----

struct SignedStatus {
  FakeSigning signing{node_id(3)};
  Nonce nonce = Random(1).nonce();
  gossip::Statement statement = make_statement(signing, nonce, MemberId{3}, kCluster, seconds(5));
  bool valid() const { return vouches(statement, nonce, node_id(3), MemberId{3}, kCluster, seconds(5), signing); }
};

TEST(Statements, FreshSignedStatusIsValid) { EXPECT_TRUE(SignedStatus().valid()); }

TEST(Statements, ChangedOldOrForeignStatusIsInvalid) {
  SignedStatus status;
  EXPECT_FALSE(vouches(status.statement, Random(2).nonce(), node_id(3), MemberId{3}, kCluster, seconds(5), status.signing)) << "replayed";
  EXPECT_FALSE(vouches(status.statement, status.nonce, node_id(2), MemberId{3}, kCluster, seconds(5), status.signing)) << "another node's";
  EXPECT_FALSE(vouches(status.statement, status.nonce, node_id(3), MemberId{2}, kCluster, seconds(5), status.signing))
      << "another member's";
  EXPECT_FALSE(vouches(status.statement, status.nonce, node_id(3), MemberId{3}, ClusterId{2}, seconds(5), status.signing))
      << "another cluster's";
  EXPECT_FALSE(vouches(status.statement, status.nonce, node_id(3), MemberId{3}, kCluster, milliseconds(4999), status.signing)) << "old";
  SignedStatus changed_age;
  changed_age.statement.age = seconds(1);
  EXPECT_FALSE(changed_age.valid()) << "the age is signed";
  SignedStatus future{status.signing, status.nonce, make_statement(status.signing, status.nonce, MemberId{3}, kCluster, seconds(-1))};
  EXPECT_FALSE(future.valid());
  SignedStatus no_member{status.signing, status.nonce, make_statement(status.signing, status.nonce, MemberId{}, kCluster, seconds(1))};
  EXPECT_FALSE(vouches(no_member.statement, no_member.nonce, node_id(3), MemberId{}, kCluster, seconds(5), status.signing));
}

// ---- pause of the evictions ----

TEST(EvictionPause, EndsAlsoIfItsKeyWasNotReadYet) {
  CoreFixture core;
  EvictionPause pause;
  core.read();
  core.asked();
  pause.request(core.now, core.observed(), true);
  pause.tick(core.now, core.observed(), core.out);
  for (const Asked& one : core.asked()) std::ignore = core.etcd.answer(one.call);
  ASSERT_EQ(core.etcd.keys.count(record::paused_key("app")), 1U);
  pause.request(core.now, core.observed(), false);
  for (int i = 0; i < 20 && pause.doing(); ++i) {
    pause.tick(core.now, core.observed(), core.out);
    for (const Asked& one : core.asked()) std::ignore = core.etcd.answer(one.call);
    core.pass(seconds(1));
    core.read();
  }
  EXPECT_EQ(core.etcd.keys.count(record::paused_key("app")), 0U);
  EXPECT_FALSE(pause.doing());
}

}  // namespace
}  // namespace fluxpg::supervisor::test
