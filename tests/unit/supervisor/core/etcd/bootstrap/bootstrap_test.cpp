#include "supervisor/core/report/bootstrap.hpp"

#include "tests/unit/supervisor/core/etcd/bootstrap/bootstrap_fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

// ---- what blocks ----

TEST_F(BootstrapTest, LiveListedNodesWithoutDataDoNotBlock) { EXPECT_TRUE(obstacles().empty()); }

TEST_F(BootstrapTest, UnknownNumberOfInstancesBlocks) {
  core.instances = 0;
  EXPECT_FALSE(obstacles().empty());
  core.instances = 3;
  EXPECT_TRUE(obstacles().empty());
}

TEST_F(BootstrapTest, MissingFluxListBlocks) {
  core.listing = discovery::Listing({});
  core.listing.handle(core.now, discovery::Bad{"server1", discovery::Fault::kEmpty, "no rows"});
  EXPECT_FALSE(obstacles().empty());
}

TEST_F(BootstrapTest, SilentListedNodeBlocks) {
  core.hears(info_of(3), gossip::State::kDead, minutes(1));
  ASSERT_EQ(obstacles().size(), 1U);
  EXPECT_NE(obstacles()[0].waits_for.find(address_of(3)), std::string::npos);
  core.hears(info_of(3), gossip::State::kSuspect, seconds(1));
  EXPECT_EQ(obstacles().size(), 1U) << "a suspect does not answer either";
  core.never_heard(3);
  EXPECT_EQ(obstacles().size(), 1U);
  EXPECT_TRUE(report::activities_of(bootstrap_doubts(core.now, core.observed(), {address_of(3)})).empty()) << "an operator excluded it";
}

TEST_F(BootstrapTest, SilentNodeListedByOneBackendBlocks) {
  core.lists({1, 2, 3, 4}, "server2");
  core.lists({1, 2, 3}, "server1");
  EXPECT_FALSE(obstacles().empty());
}

TEST_F(BootstrapTest, NodeWithDataBlocks) {
  for (const gossip::DataState data : {gossip::DataState::kUnknown, gossip::DataState::kHasEtcd, gossip::DataState::kOnlyPostgres}) {
    gossip::NodeInfo info = info_of(3);
    info.data = data;
    core.hears(info);
    EXPECT_FALSE(obstacles().empty()) << static_cast<int>(data);
  }
}

TEST_F(BootstrapTest, DeadClusterMemberBlocks) {
  core.hears(core.member_info(9), gossip::State::kDead, minutes(20));
  EXPECT_FALSE(obstacles().empty());
}

TEST_F(BootstrapTest, NeedsMoreThanHalfOfNodes) {
  core.listing = discovery::Listing({});
  for (int i = 0; i < 4; ++i) core.pass(seconds(30)), core.lists({1, 2});
  core.hears(info_of(2)), core.never_heard(3);
  core.instances = 4;
  EXPECT_FALSE(obstacles().empty()) << "2 of 4";
  core.instances = 3;
  EXPECT_TRUE(obstacles().empty()) << "2 of 3";
}

// ---- counting ----

TEST_F(BootstrapTest, CountsWantedListedAndKnownNodes) {
  EXPECT_EQ(count(), 3U);
  core.instances = 5;
  EXPECT_EQ(count(), 5U);
  core.instances = 1;
  core.lists({1, 2, 3, 4}, "server2");
  EXPECT_EQ(count(), 4U);
  core.hears(info_of(9));
  EXPECT_EQ(count(), 5U);
  EXPECT_EQ(count({address_of(9)}), 4U);
}

TEST(BootstrapCount, IncludesUnlistedOwnNode) {
  CoreFixture core{0};
  core.lists({2, 3, 4});
  EXPECT_EQ(count_nodes(core.now, core.observed(), {}), 4U);
}

TEST_F(BootstrapTest, DeadNodeCountsForTenMinutes) {
  core.hears(info_of(9), gossip::State::kDead, minutes(9));
  EXPECT_EQ(count(), 4U);
  core.hears(info_of(9), gossip::State::kDead, minutes(10));
  EXPECT_EQ(count(), 3U);
}

// ---- proposing ----

TEST_F(BootstrapTest, NodeWithLowestIdSavesPlanThenSendsIt) {
  tick();
  ASSERT_TRUE(core.persistent.plan() && !core.sent_before_persist());
  const FoundingPlan plan = *core.persistent.plan();
  EXPECT_EQ(plan.founders.size(), 3U);
  EXPECT_EQ(plan.counted, 3U);
  EXPECT_EQ(plan.round, 1U);
  EXPECT_EQ(plan.token.size(), 32U);
  EXPECT_EQ(*core.done<Persist>().at(0).state.plan(), plan);
  EXPECT_EQ(plans().size(), 2U);
  EXPECT_FALSE(core.persistent.started_plan());
}

TEST_F(BootstrapTest, NodeWithSecondLowestIdProposesLater) {
  gossip::NodeInfo lower = info_of(0);
  lower.id.bytes[31] = 1;
  core.lists({0, 1, 2, 3});
  core.hears(lower);
  tick();
  EXPECT_FALSE(core.persistent.plan());
  core.pass(core.config.rules.founding_step - milliseconds(1));
  tick();
  EXPECT_FALSE(core.persistent.plan());
  core.pass(milliseconds(1));
  tick();
  EXPECT_TRUE(core.persistent.plan());
}

TEST_F(BootstrapTest, BlockedNodeDoesNotPropose) {
  core.hears(info_of(3), gossip::State::kDead, minutes(1));
  for (int i = 0; i < 100; ++i) {
    tick();
    core.pass(seconds(1));
  }
  EXPECT_FALSE(core.persistent.plan());
  EXPECT_FALSE(bootstrap.doing().empty());
  bootstrap.without(address_of(3));
  core.lists({1, 2, 3});
  tick();
  ASSERT_TRUE(core.persistent.plan());
  EXPECT_EQ(core.persistent.plan()->founders.size(), 1U) << "two founders would lose their majority with either node";
}

TEST_F(BootstrapTest, NodeWithDataDoesNotPropose) {
  seen.etcd_data = true;
  tick();
  EXPECT_FALSE(core.persistent.plan());
  seen.etcd_data = false;
  core.persistent.life = member_of();
  tick();
  EXPECT_FALSE(core.persistent.plan());
}

TEST_F(BootstrapTest, SingleNodeStartsAlone) {
  CoreFixture alone(0);
  alone.instances = 1;
  alone.lists({1});
  for (int i = 0; i < 2; ++i) bootstrap.tick(alone.now, alone.observed(), alone.out);
  ASSERT_TRUE(alone.persistent.plan());
  EXPECT_TRUE(alone.persistent.is<life::Bootstrapping>());
}

TEST_F(BootstrapTest, StartNeedsPromisesOfAllFounders) {
  tick();
  promise(2);
  promise(3, false);
  tick();
  EXPECT_FALSE(core.persistent.started_plan());
  promise(3);
  tick();
  EXPECT_TRUE(core.persistent.is<life::Bootstrapping>());
}

// The founders can be fewer than half of the nodes. If only they had to promise, the other nodes could create a second cluster.
TEST_F(BootstrapTest, StartNeedsPromisesOfAllNodesWithoutData) {
  core.instances = 4;
  core.lists({1, 2, 3, 4});
  core.hears(info_of(4));
  tick();
  ASSERT_EQ(core.persistent.plan()->founders.size(), 3U);
  EXPECT_EQ(plans().size(), 3U) << "node 4 is no founder, but must promise too";
  promise(2);
  promise(3);
  tick();
  EXPECT_FALSE(core.persistent.started_plan());
  promise(4);
  tick();
  EXPECT_TRUE(core.persistent.started_plan());
}

TEST_F(BootstrapTest, LostNodesDoNotReduceNeededPromises) {
  core.instances = 2, core.never_heard(3);
  core.listing = discovery::Listing({}), core.lists({1, 2});
  tick();  // proposes a plan that counts two nodes and has one founder
  core.instances = 1, core.never_heard(2);
  core.listing = discovery::Listing({}), core.lists({1});
  for (int i = 0; i < 30; ++i) {
    tick();
    core.pass(seconds(1));
  }
  EXPECT_FALSE(core.persistent.started_plan()) << "1 promise of 2";
}

TEST_F(BootstrapTest, NonFounderPromisesButDoesNotStart) {
  FoundingPlan others = other_plan(4);
  others.founders.erase(others.founders.begin());
  EXPECT_TRUE(receive(others).promised);
  start(others);
  EXPECT_FALSE(core.persistent.started_plan());
}

TEST_F(BootstrapTest, PromisesForOtherPlanDoNotCount) {
  tick();
  const FoundingPlan plan = *core.persistent.plan();
  promise(3);
  for (const FoundingPromise& wrong :
       {FoundingPromise{plan.round, "another", node_id(2), true, ""}, FoundingPromise{plan.round + 1, plan.token, node_id(2), true, ""}}) {
    bootstrap.take(wrong, core.persistent);
    tick();
    EXPECT_FALSE(core.persistent.started_plan());
  }
}

TEST_F(BootstrapTest, UnansweredPlanIsSentAgain) {
  tick();
  plans();
  core.pass(seconds(1));
  tick();
  EXPECT_EQ(plans().size(), 2U);
}

// ---- promising ----

TEST_F(BootstrapTest, PromiseIsSavedBeforeItIsSent) {
  const FoundingPromise answer = receive(other_plan(4));
  EXPECT_TRUE(answer.promised) << answer.reason;
  EXPECT_EQ(core.persistent.plan()->round, 4U);
  EXPECT_EQ(core.done<Persist>().size(), 1U);
  EXPECT_TRUE(receive(other_plan(4)).promised) << "a repeated plan gets the same answer";
}

TEST_F(BootstrapTest, OtherPlanNeedsHigherRound) {
  receive(other_plan(4));
  EXPECT_FALSE(receive(other_plan(3)).promised);
  FoundingPlan rival = other_plan(4);
  rival.token = "rival";
  EXPECT_FALSE(receive(rival).promised);
  EXPECT_TRUE(receive(other_plan(5)).promised);
}

TEST_F(BootstrapTest, PlanThatCountsFewerNodesIsRefused) {
  core.hears(info_of(4));
  EXPECT_FALSE(receive(other_plan(4, 3)).promised);
  EXPECT_FALSE(core.persistent.plan());
}

TEST_F(BootstrapTest, BlockedNodeRefusesPlan) {
  core.hears(info_of(3), gossip::State::kDead, minutes(1));
  EXPECT_FALSE(receive(other_plan(4)).promised);
}

TEST_F(BootstrapTest, NodeWithDataRefusesPlan) {
  seen.etcd_data = true;
  EXPECT_FALSE(receive(other_plan(4)).promised);
  seen.etcd_data = false;
  core.persistent.life = member_of();
  EXPECT_FALSE(receive(other_plan(4)).promised);
}

TEST_F(BootstrapTest, OnlyPromisedPlanIsStarted) {
  start(other_plan(4));
  EXPECT_FALSE(core.persistent.started_plan());
  receive(other_plan(4));
  seen.etcd_data = true;
  start(other_plan(4));
  EXPECT_FALSE(core.persistent.started_plan());
  seen.etcd_data = false;
  start(other_plan(4));
  EXPECT_EQ(core.done<Persist>().back().state.started_plan()->token, "token4") << "before its etcd starts";
}

// ---- committing ----

struct BootstrapCommit : BootstrapTest {
  BootstrapCommit() {
    receive(other_plan(4));
    start(other_plan(4));
    for (std::uint8_t i = 1; i <= 3; ++i) {
      core.etcd.members.push_back({MemberId{i}, "n" + std::to_string(i), {"https://n" + std::to_string(i)}, {}, false});
    }
    core.read();
  }
  std::vector<etcd::Txn> commit() {
    bootstrap.commit(core.now, core.observed(), core.out);
    return calls<etcd::Txn>(core.asked());
  }
};

TEST_F(BootstrapCommit, LeaderWritesFoundedKeyAndNodeKeysOnce) {
  const auto txns = commit();
  ASSERT_EQ(txns.size(), 1U);
  ASSERT_EQ(txns[0].compares.size(), 1U);
  EXPECT_EQ(txns[0].compares[0].key, record::founded_key("app"));
  EXPECT_EQ(txns[0].compares[0].equals, 0);
  EXPECT_EQ(txns[0].writes.size(), 5U);
  EXPECT_TRUE(commit().empty()) << "the first one has no answer yet";
  std::ignore = core.etcd.answer(txns[0]);
  core.pass(seconds(4));
  core.read();
  EXPECT_EQ(core.view.founded()->token, "token4");
  EXPECT_EQ(core.view.bindings().at(MemberId{2}).node, node_id(2));
  EXPECT_TRUE(commit().empty());
}

TEST_F(BootstrapCommit, NeedsLeadershipAndMembersOfPlan) {
  core.etcd.leader = MemberId{2};
  core.read();
  EXPECT_TRUE(commit().empty());
  core.etcd.leader = MemberId{1};
  core.etcd.members[2].peer_urls = {"https://other"};
  core.read();
  EXPECT_TRUE(commit().empty());
}

}  // namespace
}  // namespace fluxpg::supervisor::test
