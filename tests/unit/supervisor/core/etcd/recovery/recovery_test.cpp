// `fluxpgctl recover` is refused if a majority may still run, or if the operator did not name the app.
#include "tests/unit/supervisor/core/etcd/recovery/recovery_fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

TEST(Recover, IsRefusedOnNodeThatHasLeft) {
  MajorityLoss loss = two_of_three_gone();
  loss.left = true;
  EXPECT_NE(recover_refusal(loss, "app", kOrder).find("has left the cluster"), std::string::npos);
  CoreFixture core;
  core.persistent.leave = LeaveState{LeaveState::Stage::kLeft, 0};
  EXPECT_TRUE(SurvivorSurvey{}.situation(core.now, core.observed()).left);
}

TEST(Recover, NeedsAppName) {
  EXPECT_EQ(recover_refusal(two_of_three_gone(), "app", kOrder), "");
  EXPECT_NE(recover_refusal(two_of_three_gone(), "app", {"", {}}), "");
  EXPECT_NE(recover_refusal(two_of_three_gone(), "app", {"another", {}}), "");
}

TEST(Recover, IsRefusedWithLeaderOrLiveMajority) {
  EXPECT_NE(recover_refusal(std::nullopt, "app", kOrder), "");
  MajorityLoss loss = two_of_three_gone();
  loss.has_leader = true;
  EXPECT_NE(recover_refusal(loss, "app", kOrder), "");
  loss = two_of_three_gone();
  loss.live = 2;
  loss.lost.pop_back();
  EXPECT_NE(recover_refusal(loss, "app", kOrder), "");
}

// Patroni may know only the addresses of lost etcds.
TEST(Recover, RestartsPatroniAfterCommit) {
  CoreFixture core{1};
  core.config.runs_patroni = true;
  core.persistent.life = life::Restored{{{}, "token"}};
  Restore restore;
  EXPECT_FALSE(restore.committed({core.now, core.observed(), failure(etcd::ErrorKind::kTimeout)}, core.out));
  EXPECT_TRUE(core.done<StopPatroni>().empty());
  EXPECT_TRUE(restore.committed({core.now, core.observed(), etcd::TxnResult{}}, core.out));
  EXPECT_EQ(core.done<StopPatroni>().size(), 1U);
  EXPECT_TRUE(core.persistent.is<life::Member>());
}

TEST(Recover, ReportsItsCurrentStep) {
  NodeState persistent;
  EXPECT_TRUE(Restore::doing(persistent).empty());
  persistent.life = life::Restoring{{}, {{}, "token"}};
  ASSERT_EQ(Restore::doing(persistent).size(), 1U);
  EXPECT_NE(Restore::doing(persistent)[0].waits_for.find("snapshot"), std::string::npos);
  persistent.life = life::Restored{{{}, "token"}};
  EXPECT_NE(Restore::doing(persistent)[0].waits_for.find("keys"), std::string::npos);
  persistent.life = member_of();
  EXPECT_TRUE(Restore::doing(persistent).empty());
}

TEST(Recover, NodeWithoutDataCountsVotersInMemberListItReads) {
  CoreFixture core{3};
  core.read();
  core.persistent = NodeState{};
  EXPECT_EQ(reported_cluster(core.observed()), kCluster);
  EXPECT_TRUE(counts_as_live(core.observed(), node_id(2)));
  gossip::NodeInfo other = core.member_info(3);
  other.cluster = ClusterId{4711};
  core.hears(other);
  EXPECT_FALSE(counts_as_live(core.observed(), node_id(3)));
  const MajorityLoss situation = SurvivorSurvey{}.situation(core.now, core.observed());
  EXPECT_EQ(situation.cluster, kCluster);
  EXPECT_EQ(situation.live, 2U);
  ASSERT_EQ(situation.lost.size(), 1U);
  EXPECT_EQ(situation.lost[0].node, node_id(3));
}

TEST(Recover, IsRefusedIfMajorityMayRunUnlessOperatorExcludesIt) {
  MajorityLoss loss = two_of_three_gone();
  loss.lost = {lost_voter(2, true), lost_voter(3, true)};
  EXPECT_NE(recover_refusal(loss, "app", kOrder), "");
  EXPECT_NE(recover_refusal(loss, "app", {"app", {address_of(4)}}), "");
  EXPECT_EQ(recover_refusal(loss, "app", {"app", {address_of(2)}}), "");  // one alone is no majority of three
  loss.lost = {lost_voter(2, true), lost_voter(3, false)};
  EXPECT_EQ(recover_refusal(loss, "app", kOrder), "");
}

TEST(Recover, AcceptsTheNameOfAVoterWithoutAKnownAddress) {
  MajorityLoss loss = two_of_three_gone();
  loss.lost = {lost_voter(2, true), lost_voter(3, true)};
  for (LostVoter& voter : loss.lost) voter.address.clear();
  EXPECT_NE(recover_refusal(loss, "app", kOrder).find("--although-they-may-live " + loss.lost[0].name), std::string::npos);
  EXPECT_EQ(recover_refusal(loss, "app", {"app", {loss.lost[0].name}}), "");
}

TEST(Recover, NeedsNodeWithNewestData) {
  MajorityLoss loss = two_of_three_gone();
  loss.survivors.push_back(survivor(4, 40, 1, 101));
  EXPECT_NE(recover_refusal(loss, "app", kOrder).find("run it there"), std::string::npos);
  loss.survivors.back() = survivor(4, 40, 1, 99);  // PostgreSQL's data counts first
  EXPECT_EQ(recover_refusal(loss, "app", kOrder), "");
  loss.survivors.back() = survivor(4, 51);
  EXPECT_NE(recover_refusal(loss, "app", kOrder), "");
  loss.survivors.back().copy = EtcdCopy::kNone;  // nothing to restore from there
  EXPECT_EQ(recover_refusal(loss, "app", kOrder), "");
  loss.survivors.front().copy = EtcdCopy::kNone;
  EXPECT_NE(recover_refusal(loss, "app", kOrder), "");
}

TEST(Recover, UsesLearnerOnlyIfNoVoterHasData) {
  MajorityLoss loss = two_of_three_gone();
  loss.survivors.front().copy = EtcdCopy::kOfLearner;
  EXPECT_EQ(recover_refusal(loss, "app", kOrder), "");
  loss.survivors.push_back(survivor(4, 40, 1, 99));
  EXPECT_NE(recover_refusal(loss, "app", kOrder).find("run it on the voter"), std::string::npos) << "although its data is older";
}

class RestoreTest : public RejoinTest {};

TEST_F(RestoreTest, OrderIsSavedAndCancelledAfterFailure) {
  Restore restore;
  core.dead(2);
  EXPECT_NE(restore.begin(core.now, core.observed(), two_of_three_gone(), {"wrong", {}}, core.out), "");
  EXPECT_TRUE(core.persistent.is<life::Member>());
  EXPECT_EQ(restore.begin(core.now, core.observed(), two_of_three_gone(), kOrder, core.out), "");
  ASSERT_EQ(core.done<Persist>().size(), 1U);
  restore.tick(core.now, core.observed(), core.out);
  restore.tick(core.now, core.observed(), core.out);
  const auto orders = core.done<RestoreEtcd>();
  ASSERT_EQ(orders.size(), 1U);
  const std::string host = "https://" + host_name(node_id(1));
  EXPECT_EQ(orders[0].run.client_url, host + ":2379");
  EXPECT_EQ(orders[0].run.peer_url, host + ":2380");
  EXPECT_EQ(orders[0].run.initial_cluster, (std::vector<std::pair<std::string, std::string>>{{"n1", host + ":2380"}}));
  EXPECT_TRUE(orders[0].run.new_cluster);
  EXPECT_EQ(orders[0].run.token, core.persistent.restore_order()->token);
  EXPECT_EQ(orders[0].run.token.size(), 32U);
  EXPECT_FALSE(restore.take({"another token", ""}, core.persistent, core.out));
  EXPECT_FALSE(restore.take({orders[0].run.token, "the disk is full"}, core.persistent, core.out));
  EXPECT_TRUE(core.persistent.is<life::Member>());
  EXPECT_EQ(core.persistent.cluster(), kCluster);
  EXPECT_NE(restore.problem().find("the disk is full"), std::string::npos);
}

TEST_F(RestoreTest, RestoredNodeKeepsOnlyRecoveryNoticeOfOldCluster) {
  Restore restore;
  core.dead(2);
  ASSERT_EQ(restore.begin(core.now, core.observed(), two_of_three_gone(), kOrder, core.out), "");
  core.done<Persist>();
  EXPECT_TRUE(restore.take({core.persistent.restore_order()->token, ""}, core.persistent, core.out));
  EXPECT_TRUE(core.persistent.is<life::Restored>());
  EXPECT_EQ(core.persistent.restore_order()->given_up.cluster, kCluster);
  EXPECT_EQ(core.persistent.restore_order()->given_up.voters.size(), 3U);
  EXPECT_EQ(core.done<Persist>().size(), 1U);
}

TEST(RecoverChoice, CopyOfUnknownLengthIsNotTakenForShorter) {
  MajorityLoss loss = two_of_three_gone();
  loss.survivors.push_back(survivor(4, 50));
  ASSERT_EQ(recover_obstacle(loss, {}), "");
  loss.survivors[1].postgres.reset();
  EXPECT_EQ(recover_obstacle(loss, {}), "") << "it has no database";
  loss.survivors[1].has_database = true;
  EXPECT_TRUE(recover_obstacle(loss, {}).starts_with("Refused: PostgreSQL on node-4"));
  loss.survivors[0].has_database = true;
  loss.survivors[0].postgres->timeline = 0;
  EXPECT_TRUE(recover_obstacle(loss, {}).starts_with("Refused: PostgreSQL on node-1"));
  loss.survivors.pop_back();
  EXPECT_EQ(recover_obstacle(loss, {}), "") << "there is no other copy";
}

}  // namespace
}  // namespace fluxpg::supervisor::test
