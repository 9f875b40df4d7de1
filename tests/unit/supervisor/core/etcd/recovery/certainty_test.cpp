// The conditions of a recovery without an operator, and of a new cluster after the old one has gone.
#include "supervisor/core/etcd/recovery/certainty.hpp"

#include "supervisor/core/etcd/recovery/survivor_survey.hpp"
#include "supervisor/core/etcd/recovery/witness.hpp"
#include "supervisor/core/report/bootstrap.hpp"
#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

// Of five voters, this node was the primary, node 2 lives, and the empty nodes 13 to 15 have the addresses of the others.
class Certainty : public ::testing::Test {
 protected:
  Certainty() {
    core.persistent.life = member_of();
    core.announces(core.member_info(1));
    core.postgres.system_id = "7";
    core.etcd.put(record::patroni_config_key("app"), "{}");
    core.etcd.put(record::patroni_initialize_key("app"), "7");
    core.etcd.leader = {};
    for (std::uint8_t node = 3; node <= 5; ++node) {
      core.dead(node, seconds(0));
      core.hears(wiped(node));
    }
    for (int i = 0; i < 3; ++i) core.pass(seconds(30)), core.lists({1, 2, 3, 4, 5});
    keys.quorum_commit = true;
    keys.primary = keys.sync_primary = "n1";
    keys.standbys = {"n2", "n3", "n4", "n5"};
    keys.quorum = 2;
    EXPECT_EQ(said(), "");
  }
  static gossip::NodeInfo wiped(std::uint8_t node) {
    gossip::NodeInfo info = info_of(node);
    info.id = node_id(static_cast<std::uint8_t>(node + 10));
    return info;
  }
  std::string said() {
    core.read();
    for (const std::uint8_t node : answering) core.answers_a_probe(node);
    MajorityLoss loss = SurvivorSurvey{}.situation(core.now, core.observed());
    loss.survivors.at(1).raft_index = index_of_node_2;
    return doubt_about_loss(core.now, core.observed(), {loss, keys, saw_end});
  }
  void expect_doubt(const std::string& words) { EXPECT_PRED_FORMAT2(::testing::IsSubstring, words, said()); }

  CoreFixture core{5};
  record::PatroniCluster keys;
  std::vector<std::uint8_t> answering{2, 13, 14, 15};
  std::optional<std::uint64_t> index_of_node_2 = 5000;
  bool saw_end = true;
};

TEST_F(Certainty, ManualRecoveryHoldsIt) {
  core.config.automatic_recovery = false;
  expect_doubt("RECOVERY=manual");
}

TEST_F(Certainty, PausesAndShadowModeHoldIt) {
  core.etcd.put(record::patroni_config_key("app"), R"({"pause":true})");
  expect_doubt("paused");
  core.etcd.put(record::patroni_config_key("app"), "{}");
  core.etcd.put(record::paused_key("app"), "{}");
  expect_doubt("paused");
  core.config.shadow = true;
  expect_doubt("shadow");
}

TEST_F(Certainty, NeedsWitness) {
  saw_end = false;
  expect_doubt("did not see the other voters end");
}

TEST_F(Certainty, NeedsOwnDatabase) {
  for (const char* other : {"", "8"}) {
    core.postgres.system_id = other;
    expect_doubt("no complete copy");
  }
}

TEST_F(Certainty, StandbyMustHaveConfirmedEveryCommit) {
  keys.primary = keys.sync_primary = "n3";
  keys.standbys = {"n1", "n4"};
  keys.quorum = 1;
  expect_doubt("may lack acknowledged commits");
  keys.quorum = 0;
  EXPECT_EQ(said(), "");
  keys.quorum_commit = false;
  expect_doubt("may lack acknowledged commits");
}

TEST_F(Certainty, SurvivingPrimaryComesFirst) {
  keys.primary = keys.sync_primary = "n2";
  keys.standbys = {"n1"};
  keys.quorum = 0;
  expect_doubt("n2 comes first");
}

TEST_F(Certainty, NeedsNewestCopyOfEtcd) {
  index_of_node_2 = 5001;
  expect_doubt("n2 may have newer data");
  index_of_node_2.reset();
  expect_doubt("n2 may have newer data");
}

TEST_F(Certainty, OtherClusterHoldsIt) {
  gossip::NodeInfo other = core.member_info(9);
  other.cluster = ClusterId{0xc2};
  core.hears(other);
  expect_doubt("n9 may hold data of another cluster");
}

TEST_F(Certainty, LostAddressesMustAnswerEmpty) {
  answering.pop_back();
  core.never_heard(15);
  core.lists({1, 2, 3, 4});
  expect_doubt("n5 (198.18.0.5) answers with empty disks");
}

TEST_F(Certainty, SilentListedNodeHoldsIt) {
  core.lists({1, 2, 3, 4, 5, 6});
  expect_doubt("198.18.0.6 answers");
}

TEST_F(Certainty, WaitsForAbsenceWindow) {
  core.dead(3, seconds(59));
  expect_doubt("stay silent for 60 s");
}

TEST_F(Certainty, NeedsCurrentList) {
  core.dead(3, seconds(0));
  core.pass(seconds(70));
  expect_doubt("the Flux API");
}

class WitnessTest : public ::testing::Test {
 protected:
  WitnessTest() {
    core.persistent.life = member_of();
    hear_both();
    EXPECT_FALSE(saw_after(seconds(0)));
  }
  void hear_both() { core.answers_a_probe(2), core.answers_a_probe(3); }
  void close(std::uint8_t node) { witness.closed(core.now, core.observed(), info_of(node).gossip_endpoint()); }
  bool saw_after(Duration time) {
    core.pass(time);
    witness.tick(core.now, core.observed());
    return witness.saw_majority_end();
  }
  bool saw_both_close() { return close(2), close(3), saw_after(seconds(0)); }

  CoreFixture core;
  Witness witness;
};

TEST_F(WitnessTest, SeesVotersEndDuringElection) {
  close(2);
  EXPECT_FALSE(saw_after(seconds(4)));
  close(3);
  EXPECT_TRUE(saw_after(seconds(0)));
  for (int i = 0; i < 20; ++i) EXPECT_TRUE(saw_after(seconds(10)));
}

TEST_F(WitnessTest, TimeoutIsNoEnd) {
  saw_after(seconds(7));
  EXPECT_FALSE(saw_both_close());
}

TEST_F(WitnessTest, MustHaveBeenInTouch) {
  saw_after(seconds(10));
  hear_both();
  EXPECT_FALSE(saw_both_close());
}

TEST_F(WitnessTest, SuspensionUndoesIt) {
  ASSERT_TRUE(saw_both_close());
  EXPECT_FALSE(saw_after(seconds(30)));
}

TEST_F(WitnessTest, LaterAnswerUndoesIt) {
  ASSERT_TRUE(saw_both_close());
  core.pass(seconds(2));
  core.answers_a_probe(2);
  EXPECT_FALSE(saw_after(seconds(0)));
  ASSERT_TRUE(saw_both_close());
  core.liveness.answered(node_id(3), core.now.boot);
  EXPECT_FALSE(saw_after(seconds(0)));
}

TEST(Learner, LastLeaderDoesNotCountForEver) {
  CoreFixture core;
  core.etcd.asked_is_learner = true;
  core.read();
  EXPECT_TRUE(follows_leader(core.now, core.observed()));
  core.pass(seconds(20));
  core.read();
  EXPECT_FALSE(follows_leader(core.now, core.observed()));
}

TEST(GoneMember, BlocksUntilUnlistedAndReplaced) {
  CoreFixture core(0);
  const auto blocks = [&core](const std::set<std::string>& without) {
    return !report::activities_of(bootstrap_doubts(core.now, core.observed(), without)).empty();
  };
  core.hears(info_of(2)), core.hears(info_of(3)), core.dead(9);
  core.lists({1, 2, 3});
  EXPECT_TRUE(blocks({}));
  EXPECT_FALSE(blocks({address_of(9)}));
  for (int i = 0; i < 3; ++i) core.pass(seconds(30)), core.lists({1, 2, 3});
  EXPECT_FALSE(blocks({}));
  core.instances = 4;
  EXPECT_TRUE(blocks({}));
  core.hears(core.member_info(9));
  EXPECT_TRUE(blocks({address_of(9)}));
}

}  // namespace
}  // namespace fluxpg::supervisor::test
