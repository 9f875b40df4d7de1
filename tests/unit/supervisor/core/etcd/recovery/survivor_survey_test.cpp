// After the majority is lost: which voters may still run, and which nodes have a copy to recover from.
#include "supervisor/core/etcd/recovery/survivor_survey.hpp"

#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

TEST(SurveyRequests, AreSentEveryThreeSeconds) {
  CoreFixture core{3};
  core.config.runs_patroni = true;
  SurvivorSurvey survey;
  const auto asked = [&] {
    survey.tick(core.now, core.observed(), core.out);
    return calls<etcd::GetStatus>(core.asked()).size();
  };
  EXPECT_EQ(asked(), 2U) << "the etcds of the other two";
  EXPECT_EQ(core.done<AskPostgres>().size(), 3U) << "and PostgreSQL on all three nodes";
  core.pass(seconds(2));
  EXPECT_EQ(asked(), 0U);
  core.pass(seconds(1));
  EXPECT_EQ(asked(), 2U);
}

struct LiveVoter : ::testing::Test {
  // The daemon of node 3 answers every 2 s, and reports each time that its etcd does not.
  void refuse_for(Duration time) {
    for (Duration passed{}; passed < time; passed += seconds(2)) {
      core.liveness.refused(node_id(3), core.now.boot);
      core.pass(seconds(2));
    }
  }
  bool lives() const { return etcd_works(core.now, core.observed(), node_id(3)); }
  CoreFixture core;
};

TEST_F(LiveVoter, DoesNotCountWhileItsEtcdHangs) {
  refuse_for(seconds(12));
  EXPECT_FALSE(lives());
  core.liveness.note(node_id(3), core.now.boot);
  EXPECT_TRUE(lives());
}

TEST_F(LiveVoter, CountsWhileItsEtcdRestarts) {
  refuse_for(seconds(8));
  EXPECT_TRUE(lives());
}

TEST_F(LiveVoter, CountsIfItsDaemonStopsAnsweringThisNodeOnly) {
  refuse_for(seconds(12));
  core.pass(seconds(10));
  EXPECT_TRUE(lives()) << "gossip reports it alive, and the state of its etcd is unknown";
}

struct SurvivorSurveyTest : ::testing::Test {
  SurvivorSurveyTest() {
    core.persistent.life = member_of();
    core.dead(3, minutes(2));
  }
  MajorityLoss situation() const { return SurvivorSurvey{}.situation(core.now, core.observed()); }
  std::string why_3_may_live() const {
    const MajorityLoss loss = situation();
    const auto found = std::find_if(loss.lost.begin(), loss.lost.end(), [](const LostVoter& voter) { return voter.node == node_id(3); });
    return found == loss.lost.end() ? "it is not lost" : found->may_live;
  }
  // Repeats the answer until all other nodes count as unlisted.
  void list_only(const std::vector<std::uint8_t>& nodes) {
    for (int i = 0; i < 3; ++i) {
      core.pass(seconds(40));
      core.lists(nodes);
    }
  }
  CoreFixture core;
};

TEST_F(SurvivorSurveyTest, SilentListedVoterMayRun) {
  EXPECT_NE(why_3_may_live().find("it is listed, and only silent"), std::string::npos);
}

TEST_F(SurvivorSurveyTest, SilentVoterMayRunIfFluxListIsUnknown) {
  core.pass(minutes(6));
  EXPECT_NE(why_3_may_live().find("is not known"), std::string::npos);
}

TEST_F(SurvivorSurveyTest, UnlistedVoterIsLostAfterAMinute) {
  list_only({1, 2});
  core.dead(3, seconds(59));
  EXPECT_NE(why_3_may_live().find("less than a minute"), std::string::npos);
  core.dead(3, seconds(60));
  EXPECT_EQ(why_3_may_live(), "");
}

TEST_F(SurvivorSurveyTest, VoterIsLostIfOtherNodeHasItsAddress) {
  gossip::NodeInfo another = info_of(9);
  another.address = address_of(3);
  core.hears(another, gossip::State::kDead);
  EXPECT_NE(why_3_may_live(), "") << "the other node is dead too";
  core.hears(another);
  EXPECT_EQ(why_3_may_live(), "");
}

TEST_F(SurvivorSurveyTest, VoterWithForeignDataCountsAsLost) {
  gossip::NodeInfo foreign = core.member_info(3);
  foreign.cluster = ClusterId{0xbad};
  core.hears(foreign);
  EXPECT_NE(why_3_may_live(), "") << "it is alive at its own address";
  EXPECT_NE(situation().lost.at(0).since.find("another cluster"), std::string::npos);
}

// The etcd of this node missed the removal, for example because its disk is an older copy.
TEST_F(SurvivorSurveyTest, RemovedNodeIsNoLiveVoter) {
  EXPECT_EQ(situation().live, 2U);
  gossip::NodeInfo removed = core.member_info(2);
  removed.member = MemberId{};
  core.hears(removed);
  const MajorityLoss loss = situation();
  EXPECT_EQ(loss.live, 1U);
  ASSERT_EQ(loss.lost.size(), 2U);
  EXPECT_EQ(loss.lost[0].node, node_id(2));
  EXPECT_EQ(loss.lost[0].may_live, "");
  EXPECT_EQ(loss.cure.find("n2"), std::string::npos) << loss.cure;
}

TEST_F(SurvivorSurveyTest, CopyNeedsVoterWithItsOwnIdAndEtcdData) {
  const auto copies = [this] {
    std::set<NodeId> nodes;
    for (const Survivor& survivor : situation().survivors) {
      if (survivor.copy == EtcdCopy::kOfVoter) nodes.insert(survivor.node);
    }
    return nodes;
  };
  core.announces(core.member_info(1));
  EXPECT_EQ(copies(), (std::set{node_id(1), node_id(2)}));
  gossip::NodeInfo clone = core.member_info(2);  // another node that announces the same member
  clone.id = node_id(9);
  core.hears(clone);
  EXPECT_EQ(copies(), (std::set{node_id(1), node_id(2)}));
  gossip::NodeInfo emptied = core.member_info(2);
  emptied.data = gossip::DataState::kOnlyPostgres;
  core.hears(emptied);
  EXPECT_EQ(copies(), (std::set{node_id(1)}));
}

TEST_F(SurvivorSurveyTest, LearnerWithDataHasCopy) {
  const auto copy = [this] { return situation().survivors.at(0).copy; };
  core.announces(core.member_info(1));
  core.etcd.members.at(0).learner = true;
  core.read();
  EXPECT_EQ(copy(), EtcdCopy::kNone) << "Patroni's keys are missing";
  core.etcd.put(record::patroni_config_key("app"), "{}");
  core.read();
  EXPECT_EQ(copy(), EtcdCopy::kOfLearner);
  core.etcd.put(record::patroni_config_key("app"), "{}");
  const std::int64_t applied = std::exchange(core.etcd.revision, 3);  // this node's own etcd is behind
  core.read();
  EXPECT_EQ(copy(), EtcdCopy::kNone);
  core.etcd.revision = applied;
  core.etcd.members.erase(core.etcd.members.begin());
  core.read();
  EXPECT_EQ(copy(), EtcdCopy::kNone) << "it was removed";
}

// An etcd that restarts without a leader answers nothing, so only the memory of this node counts.
TEST_F(SurvivorSurveyTest, RestartedLearnerHasCopyOnlyIfItWasComplete) {
  const auto copy = [this] { return situation().survivors.at(0).copy; };
  core.announces(core.member_info(1));
  core.view = EtcdView("app", 200);
  core.memory().voters = {{MemberId{2}, node_id(2), "n2", "", 0}};
  core.memory().learners = {{MemberId{1}, node_id(1), "n1", false}};
  EXPECT_EQ(copy(), EtcdCopy::kNone);
  core.memory().learners[0].complete = true;
  EXPECT_EQ(copy(), EtcdCopy::kOfLearner);
}

TEST_F(SurvivorSurveyTest, SilentPatroniHasNoPositionAfter30Seconds) {
  SurvivorSurvey survey;
  survey.tick(core.now, core.observed(), core.out);
  for (const AskPostgres& ask : core.done<AskPostgres>()) {
    survey.handle(PostgresReplied{ask.id, PostgresPlace{PostgresRole::kReplica, "7", 1, 100}});
  }
  const auto known = [&] {
    const std::vector<Survivor> survivors = survey.situation(core.now, core.observed()).survivors;
    return std::ranges::count_if(survivors, [](const Survivor& survivor) { return survivor.postgres.has_value(); });
  };
  core.pass(seconds(29));
  EXPECT_EQ(known(), 2);
  core.pass(seconds(1));
  EXPECT_EQ(known(), 0);
}

TEST_F(SurvivorSurveyTest, StoppedPostgresHasPositionFromGossip) {
  gossip::NodeInfo stopped = core.member_info(2);
  stopped.timeline = 3;
  stopped.lsn = 900;
  core.hears(stopped);
  const MajorityLoss loss = situation();
  ASSERT_EQ(loss.survivors.size(), 2U);
  ASSERT_TRUE(loss.survivors[1].postgres);
  EXPECT_EQ(loss.survivors[1].postgres->timeline, 3U);
  EXPECT_EQ(loss.survivors[1].postgres->lsn, 900U);
}

TEST_F(SurvivorSurveyTest, SilentEtcdHasNoIndexAfter30Seconds) {
  core.announces(core.member_info(1));
  SurvivorSurvey survey;
  survey.tick(core.now, core.observed(), core.out);
  etcd::Status status;
  status.header.cluster = kCluster;
  status.header.member = MemberId{2};
  status.raft_applied_index = 700;
  survey.handle(etcd::Result(status));
  const auto index_of_2 = [&] {
    for (const Survivor& survivor : survey.situation(core.now, core.observed()).survivors) {
      if (survivor.node == node_id(2)) return survivor.raft_index;
    }
    return std::optional<std::uint64_t>{};
  };
  core.pass(seconds(29));
  EXPECT_EQ(index_of_2(), 700U);
  core.pass(seconds(1));
  EXPECT_EQ(index_of_2(), std::nullopt) << "node 2 does not know it either, and would send the operator here";
}

}  // namespace
}  // namespace fluxpg::supervisor::test
