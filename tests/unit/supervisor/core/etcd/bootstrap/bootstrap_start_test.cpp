// A bootstrap plan that was started but not committed: when a founder abandons it, and that it never starts it again.
#include "supervisor/core/interface/life_cycle.hpp"
#include "tests/unit/supervisor/core/etcd/bootstrap/bootstrap_fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

// This node has promised and started the plan of round 4. Its etcd runs.
struct StartedPlan : BootstrapTest {
  StartedPlan() {
    tick();
    receive(other_plan(4));
    start(other_plan(4));
    seen.etcd.state = Process::State::kRunning;
    seen.etcd_data = true;
  }
};

TEST_F(StartedPlan, IsNotAbandonedDuringFoundingPatience) {
  wait(core.config.rules.founding_patience - milliseconds(1));
  EXPECT_FALSE(receive(other_plan(5)).promised);
  EXPECT_TRUE(core.done<StopEtcd>().empty());
  EXPECT_EQ(core.persistent.plan()->round, 4U);
}

TEST_F(StartedPlan, IsNotAbandonedIfEtcdHasLeader) {
  tick();
  wait(core.config.rules.founding_patience - milliseconds(1));
  core.pass(milliseconds(2));
  core.etcd.members = {{MemberId{1}, "n1", {"https://n1"}, {}, false}};
  core.read();
  EXPECT_FALSE(receive(other_plan(5)).promised);
  EXPECT_TRUE(core.done<StopEtcd>().empty());
}

TEST_F(StartedPlan, HigherRoundIsPromisedAfterDataIsArchived) {
  wait(core.config.rules.founding_patience);
  EXPECT_FALSE(receive(other_plan(5)).promised);
  EXPECT_EQ(core.done<StopEtcd>().size(), 1U);
  EXPECT_TRUE(core.persistent.is<life::Abandoning>());
  tick();
  EXPECT_TRUE(core.done<ArchiveEtcdData>().empty()) << "etcd has not stopped yet";
  EXPECT_FALSE(receive(other_plan(5)).promised);
  seen.etcd.state = Process::State::kStopped;
  core.pass(seconds(2));
  tick();
  EXPECT_EQ(core.done<ArchiveEtcdData>().size(), 1U);
  EXPECT_FALSE(receive(other_plan(5)).promised);
  seen.etcd_data = false;
  core.pass(seconds(2));
  tick();
  EXPECT_FALSE(core.persistent.is<life::Abandoning>());
  EXPECT_TRUE(receive(other_plan(5)).promised);
}

struct AbandonedPlan : StartedPlan {
  AbandonedPlan() {
    wait(core.config.rules.founding_patience);
    receive(other_plan(5));
    seen.etcd.state = Process::State::kStopped;
    seen.etcd_data = false;  // it was archived
    core.pass(seconds(2));
    tick();
  }
};

TEST_F(AbandonedPlan, IsNeverPromisedOrStartedAgain) {
  ASSERT_EQ(core.persistent.abandoned_token, "token4");
  ASSERT_FALSE(core.persistent.started_plan());
  EXPECT_FALSE(receive(other_plan(4)).promised) << "its etcd would start with an empty disk, without its votes";
  start(other_plan(4));
  EXPECT_FALSE(core.persistent.started_plan());
  EXPECT_TRUE(receive(other_plan(5)).promised);
}

TEST_F(StartedPlan, AbandonmentIsSavedBeforeDataIsArchived) {
  wait(core.config.rules.founding_patience);
  receive(other_plan(5));
  ASSERT_EQ(core.done<Persist>().back().state.abandoned_token, "token4");
  bootstrap = Bootstrap{};  // the daemon crashes, and starts again
  seen.etcd.state = Process::State::kExited;
  tick();
  EXPECT_EQ(core.done<ArchiveEtcdData>().size(), 1U);
  tick();
  EXPECT_TRUE(core.done<ArchiveEtcdData>().empty()) << "the daemon checks the disk first";
  EXPECT_TRUE(core.persistent.is<life::Abandoning>());
}

TEST_F(StartedPlan, SuspendedTimeDoesNotCountAsPatience) {
  tick();
  core.pass(core.config.rules.founding_patience);
  EXPECT_FALSE(receive(other_plan(5)).promised);
  tick();
  wait(core.config.rules.founding_patience - seconds(1));
  EXPECT_TRUE(core.done<StopEtcd>().empty());
}

// The founder that is back starts its etcd again, so the plan may still be committed.
TEST_F(StartedPlan, ReturningFounderRestartsPatience) {
  wait(core.config.rules.founding_patience);
  core.hears(info_of(2), gossip::State::kAlive, Duration::zero());
  wait(core.config.rules.founding_patience - seconds(1));
  EXPECT_FALSE(receive(other_plan(5)).promised);
  EXPECT_TRUE(core.done<StopEtcd>().empty());
  wait(seconds(2));
  receive(other_plan(5));
  EXPECT_EQ(core.done<StopEtcd>().size(), 1U);
}

TEST_F(StartedPlan, NewNodeDoesNotRestartPatience) {
  wait(core.config.rules.founding_patience);
  core.hears(info_of(4), gossip::State::kAlive, Duration::zero());
  receive(other_plan(5, 4));
  EXPECT_EQ(core.done<StopEtcd>().size(), 1U);
}

// ---- another cluster runs ----

struct PlanBesideOtherCluster : StartedPlan {
  // Node 2 is a member of a cluster that the plan of this token created.
  void joins(const std::string& token) {
    gossip::NodeInfo other = info_of(2);
    other.cluster = ClusterId{7};
    other.member = MemberId{2};
    other.founding_token = token;
    core.hears(other);
  }
  // This node decided to abandon its plan, and was restarted.
  void abandon() {
    core.persistent = abandon_bootstrap(core.persistent);
    bootstrap = Bootstrap{};
    seen.etcd.state = Process::State::kStopped;
    core.done<Persist>();
  }
};

TEST_F(PlanBesideOtherCluster, IsAbandonedForClusterOfOtherPlan) {
  joins("another");
  wait(core.config.rules.founding_patience - milliseconds(1));
  EXPECT_TRUE(core.done<StopEtcd>().empty()) << "its own etcd has its time first";
  core.pass(seconds(1));
  tick();
  EXPECT_EQ(core.done<StopEtcd>().size(), 1U);
  EXPECT_TRUE(core.persistent.is<life::Abandoning>());
}

// Found by seed 735700102437.
TEST_F(PlanBesideOtherCluster, OnlyFounderGivesWayAlthoughItsEtcdHasLeader) {
  core.persistent.life = life::Bootstrapping{FoundingPlan{4, node_id(1), "token4", 3, {{node_id(1), "n1", "https://n1"}}, {}}};
  core.etcd.members = {{MemberId{1}, "n1", {"https://n1"}, {}, false}};
  core.read();
  joins("another");
  bootstrap.commit(core.now, core.observed(), core.out);
  EXPECT_TRUE(calls<etcd::Txn>(core.asked()).empty()) << "this would be a second cluster";
  tick();
  wait(core.config.rules.founding_patience);
  core.read();
  ASSERT_TRUE(core.view.own_has_leader(core.now));
  tick();
  EXPECT_EQ(core.done<StopEtcd>().size(), 1U);
}

TEST_F(PlanBesideOtherCluster, IsResumedIfItWasCommitted) {
  joins("token4");
  abandon();
  tick();
  EXPECT_TRUE(core.persistent.is<life::Bootstrapping>());
  EXPECT_EQ(core.persistent.abandoned_token, "");
  EXPECT_TRUE(core.done<ArchiveEtcdData>().empty());
}

TEST_F(PlanBesideOtherCluster, EvictedFounderArchivesItsData) {
  joins("token4");
  core.etcd.put(record::founded_key("app"), record::to_json(record::Founded{"token4", kCluster, 4, {}, 0, {}}));
  core.read();
  abandon();
  tick();
  EXPECT_EQ(core.done<ArchiveEtcdData>().size(), 1U);
}

TEST_F(StartedPlan, RestartDelaysArchivingForSixSeconds) {
  core.persistent = abandon_bootstrap(core.persistent);
  bootstrap = Bootstrap{};
  core.started = core.now.boot;
  seen.etcd.state = Process::State::kStopped;
  tick();
  core.pass(seconds(5));
  tick();
  EXPECT_TRUE(core.done<ArchiveEtcdData>().empty());
  core.pass(seconds(1));
  tick();
  EXPECT_EQ(core.done<ArchiveEtcdData>().size(), 1U);
}

TEST_F(PlanBesideOtherCluster, IsKeptForClusterOfSamePlan) {
  joins("token4");
  wait(core.config.rules.founding_patience + minutes(10));
  EXPECT_TRUE(core.done<StopEtcd>().empty());
}

// This node and node 3 run the etcd of plan "token4". Node 2 promised it and missed the start.
TEST(LateFounder, IsStartedByMember) {
  CoreFixture core;
  Bootstrap bootstrap;
  core.persistent.life = life::Bootstrapping{FoundingPlan{4, node_id(2), "token4", 3, {}, {}}};
  core.persistent = join_cluster(core.persistent, kCluster, MemberId{1});
  gossip::NodeInfo late = info_of(2);
  late.founding_token = "token4";
  core.hears(late);
  const auto started = [&] {
    core.pass(seconds(1));
    bootstrap.tick(core.now, core.observed(), core.out);
    std::vector<std::string> tokens;
    for (const Send& send : core.done<Send>()) {
      EXPECT_EQ(send.to, gossip::Destination(late.gossip_endpoint()));
      tokens.push_back(std::get<FoundingStart>(send.message).plan.token);
    }
    return tokens;
  };
  EXPECT_EQ(started(), std::vector<std::string>{"token4"});
  core.pass(minutes(1));
  EXPECT_TRUE(started().empty()) << "this node's own etcd does not answer: the cluster may have been recovered elsewhere";
  core.read();
  late.founding_token = "token5";
  core.hears(late);
  EXPECT_TRUE(started().empty()) << "it has promised another plan since";
}

}  // namespace
}  // namespace fluxpg::supervisor::test
