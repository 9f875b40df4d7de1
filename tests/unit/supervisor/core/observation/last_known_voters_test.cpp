// The voters that a node saves for the time when etcd does not answer, and how it checks for a majority of them.
#include "supervisor/core/etcd/recovery/rejoin.hpp"
#include "supervisor/core/etcd/recovery/survivor_survey.hpp"
#include "tests/unit/supervisor/core/etcd/membership/change_fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

record::Record promotion(record::Outcome outcome = record::Outcome::kOpen) {
  record::Record record;
  record.change = {record::Kind::kPromote, MemberId{9}, node_id(9), "n9", "", record::Rule::kSeatEmpty, ""};
  record.outcome = outcome;
  return record;
}

struct LastKnownVotersTest : ChangeExecutorTest {
  LastKnownVotersTest() {
    core.etcd.members.push_back({MemberId{9}, "n9", {"https://n9:2380"}, {}, true});
    core.read();
  }
  std::vector<KnownVoter> saved_voters() const { return voters_to_remember(core.now, core.observed()).value_or(std::vector<KnownVoter>{}); }
  bool is_uncertain(MemberId member) const {
    const std::vector<KnownVoter> voters = saved_voters();
    const KnownVoter* const voter = find(voters, member);
    return voter != nullptr && voter->uncertain;
  }
};

TEST_F(LastKnownVotersTest, OpenPromotionMakesVoterUncertain) {
  EXPECT_EQ(saved_voters().size(), 3U);
  core.open_record(promotion());
  ASSERT_EQ(saved_voters().size(), 4U);
  EXPECT_TRUE(is_uncertain(MemberId{9}));
  EXPECT_FALSE(is_uncertain(MemberId{2}));
  core.etcd.members.back().learner = false;
  core.read();
  EXPECT_FALSE(is_uncertain(MemberId{9})) << "the member list shows it as a voter";
  EXPECT_EQ(saved_voters().size(), 4U);
}

TEST_F(LastKnownVotersTest, OpenRemovalMakesVoterUncertain) {
  core.open_record(removal());
  EXPECT_TRUE(is_uncertain(MemberId{3}));
  std::erase_if(core.etcd.members, [](const etcd::Member& member) { return member.id == MemberId{3}; });
  core.read();
  EXPECT_EQ(find(saved_voters(), MemberId{3}), nullptr);
}

TEST_F(LastKnownVotersTest, ClosedChangeIsUncertainUntilNextMemberList) {
  core.open_record(promotion());
  core.view.note_record(core.now, promotion(record::Outcome::kDone), Epoch{static_cast<std::uint64_t>(core.etcd.revision) + 1});
  EXPECT_TRUE(is_uncertain(MemberId{9})) << "the known member list is older";
  core.etcd.put(record::record_key("app"), record::to_json(promotion(record::Outcome::kDone)));
  core.pass(seconds(1));
  core.read();
  EXPECT_FALSE(is_uncertain(MemberId{9})) << "an operator has removed it by hand";
  EXPECT_EQ(saved_voters().size(), 3U);
}

// A learner may be promoted and recovered just after this node stops. This node accepts its recovery notice only if it has saved the
// learner.
TEST_F(LastKnownVotersTest, LearnersAreKeptUntilNextMemberList) {
  core.etcd.put(record::node_key("app", MemberId{9}), record::to_json(record::Binding{MemberId{9}, node_id(9), "n9", ""}));
  core.view = EtcdView("app", 200);
  core.read();
  const auto learners = [this] { return learners_to_remember(core.now, core.observed()); };
  const std::vector<KnownLearner> expected{{MemberId{9}, node_id(9), "n9"}};
  EXPECT_EQ(learners(), expected);
  core.memory().learners = expected;
  core.etcd.members.back().learner = false;
  core.pass(minutes(1));
  EXPECT_EQ(learners(), expected) << "the known member list is old";
  core.read();
  EXPECT_TRUE(learners().empty());
  core.memory().cluster = ClusterId{0xdd};
  EXPECT_EQ(learners(), expected) << "the member list is of another cluster";
}

// The node key was not read. The saved node id then still counts, but the saved uncertainty does not.
TEST_F(LastKnownVotersTest, VoterInMemberListIsCertain) {
  core.memory().voters = {{MemberId{2}, node_id(2), "n2", "", 0, true}};
  core.etcd.keys.erase(record::node_key("app", MemberId{2}));
  core.view = EtcdView("app", 200);
  core.read();
  EXPECT_FALSE(is_uncertain(MemberId{2}));
  const std::vector<KnownVoter> voters = saved_voters();
  ASSERT_NE(find(voters, MemberId{2}), nullptr);
  EXPECT_EQ(find(voters, MemberId{2})->node, node_id(2));
}

TEST_F(LastKnownVotersTest, OwnMemberIsKnownWithoutEtcd) {
  core.view = EtcdView("app", 200);
  core.memory().voters = {{MemberId{1}, {}, "n1", "", 0}, {MemberId{2}, {}, "n2", "", 0}};
  const std::vector<KnownVoter> voters = known_voters(core.observed());
  EXPECT_EQ(voters.at(0).node, node_id(1));
  EXPECT_FALSE(voters.at(1).node);
}

TEST_F(LastKnownVotersTest, VoidPromotionIsForgotten) {
  core.open_record(promotion());
  ASSERT_TRUE(is_uncertain(MemberId{9}));
  core.open_record(promotion(record::Outcome::kVoid));
  EXPECT_EQ(saved_voters().size(), 3U);
}

TEST_F(LastKnownVotersTest, UncertaintySurvivesRestart) {
  core.open_record(promotion());
  core.memory().voters = saved_voters();
  core.view = EtcdView{"app", 1000};
  EXPECT_TRUE(is_uncertain(MemberId{9}));
}

TEST_F(LastKnownVotersTest, ChangeIsNotCalledBeforeItIsSaved) {
  be_remover();
  core.open_record(removal());
  for (int i = 0; i < 8; ++i) {
    change.tick(core.now, core.observed(), lease, core.out);  // tick() would save the voters first
    answer_all();
  }
  EXPECT_EQ(removals_called, 0);
  pass(seconds(1));
  run();
  EXPECT_EQ(removals_called, 1);
}

// A voter whose etcd does not answer. It knows only what it has saved.
struct UnfinishedPromotion : ::testing::Test {
  UnfinishedPromotion() {
    core.persistent.life = member_of();
    core.view = EtcdView{"app", 1000};
    core.announces(core.member_info(1));
  }
  void promote_node_2() {
    core.memory().voters = {{MemberId{1}, node_id(1), "n1", address_of(1), 0}, {MemberId{2}, node_id(2), "n2", address_of(2), 0, true}};
  }

  CoreFixture core{1};
};

// The only voter has promoted node 2, and the result is unknown.
TEST_F(UnfinishedPromotion, AllowsRecoveryFromTheOtherVoter) {
  promote_node_2();
  const auto refusal = [this] { return recover_obstacle(SurvivorSurvey{}.situation(core.now, core.observed()), {}); };
  const MajorityLoss loss = SurvivorSurvey{}.situation(core.now, core.observed());
  EXPECT_EQ(loss.voters, 2U);
  EXPECT_EQ(loss.needed, 2U);
  EXPECT_EQ(loss.live, 1U);
  ASSERT_EQ(loss.lost.size(), 1U);
  EXPECT_NE(loss.unsure.find("n2 may or may not be a voter"), std::string::npos);
  EXPECT_EQ(refusal(), "");
  core.memory().voters.pop_back();
  EXPECT_NE(refusal(), "") << "a single voter elects itself, so there is no loss";
}

// One of two voters is gone. Node 3 is alive, and the result of its promotion is unknown.
TEST_F(UnfinishedPromotion, UncertainVoterIsNoCopyToRecoverFrom) {
  core.memory().voters = {{MemberId{1}, node_id(1), "n1", address_of(1), 0},
                          {MemberId{2}, node_id(2), "n2", address_of(2), 1},
                          {MemberId{3}, node_id(3), "n3", address_of(3), 0, true}};
  core.hears(core.member_info(3));
  const MajorityLoss loss = SurvivorSurvey{}.situation(core.now, core.observed());
  EXPECT_EQ(loss.voters, 2U) << "without node 3";
  EXPECT_EQ(loss.live, 1U);
  EXPECT_NE(loss.unsure.find("n3 may or may not be a voter"), std::string::npos);
  ASSERT_EQ(loss.survivors.size(), 2U);
  EXPECT_EQ(loss.survivors[0].copy, EtcdCopy::kOfVoter);
  EXPECT_EQ(loss.survivors[1].copy, EtcdCopy::kNone) << "node 3 may know that it is no voter, and refuse too";
  core.member().id = MemberId{3};  // now this node is node 3
  core.memory().voters[0].node = node_id(9);
  core.memory().voters[2].node = node_id(1);
  gossip::NodeInfo self = core.member_info(1);
  self.member = MemberId{3};
  core.announces(self);
  EXPECT_EQ(SurvivorSurvey{}.situation(core.now, core.observed()).survivors[0].copy, EtcdCopy::kOfVoter) << "it knows its own data";
}

// Node 2 was recovered, so it had become a voter. This node does not know that.
TEST_F(UnfinishedPromotion, PossibleMajorityRejoinsOnlyOnCommand) {
  promote_node_2();
  gossip::NodeInfo recovered = core.member_info(2);
  recovered.cluster = ClusterId{0xc2};
  core.hears(recovered);
  record::RecoveryNotice notice;
  notice.cluster = kCluster;
  notice.successor = ClusterId{0xc2};
  notice.member = MemberId{2};
  notice.node = node_id(2);
  notice.signature = FakeSigning(node_id(2)).sign(record::signed_bytes(notice));
  etcd::RangeResult read;
  read.header = {ClusterId{0xc2}, MemberId{9}, 1, 1};
  read.kvs.push_back({"k", record::to_json(notice), 1, 1, {}});
  Rejoin rejoin;
  rejoin.handle(core.observed(), {}, etcd::Answer{read});
  HostStatus& seen = core.host;
  seen.etcd.state = Process::State::kStopped;
  seen.etcd_data = true;
  for (int i = 0; i < 20; ++i) {
    core.pass(seconds(3));
    EXPECT_FALSE(rejoin.tick(core.now, core.observed(), {}, core.out));
  }
  EXPECT_NE(rejoin.problem().find("--rejoin"), std::string::npos) << rejoin.problem();
  EXPECT_TRUE(core.done<ArchiveEtcdData>().empty());
}

TEST(ShareOfVoters, MajorityIsCheckedWithAndWithoutUncertainVoter) {
  std::vector<KnownVoter> voters(4);
  for (std::size_t i = 0; i < voters.size(); ++i) voters[i].member = MemberId{i};
  voters[3].uncertain = true;
  const auto first = [&voters](std::uint64_t n) { return shares(voters, [n](const KnownVoter& v) { return v.member.value < n; }); };
  EXPECT_FALSE(first(1).possibly());
  EXPECT_TRUE(first(2).possibly()) << "two of three";
  EXPECT_FALSE(first(2).surely()) << "two of four";
  EXPECT_EQ(first(2).worse().voters, 4U);
  EXPECT_TRUE(first(3).surely());
}

// Three voters were promoting a fourth. Two of the three may still run, which is a majority only without the fourth.
TEST(Recover, ChecksMajorityWithAndWithoutUncertainVoter) {
  MajorityLoss loss;
  loss.voters = 4;
  loss.needed = loss.majority_with = 3;
  loss.majority_without = 2;
  loss.live = 1;
  loss.survivors.emplace_back();
  loss.survivors.front().self = true;
  loss.survivors.front().copy = EtcdCopy::kOfVoter;
  LostVoter silent{MemberId{2}, node_id(2), "n2", address_of(2), "", discovery::Presence::kListed, "silent"};
  loss.lost = {silent, silent};
  EXPECT_NE(recover_obstacle(loss, {}), "");
  loss.lost[1].uncertain = true;
  EXPECT_EQ(recover_obstacle(loss, {}), "") << "one of three, two of four";
  // One of three voters was being removed. Two may still run, which is a majority only if the removal did not happen.
  loss.voters = 3;
  loss.needed = loss.majority_with = 2;
  EXPECT_NE(recover_obstacle(loss, {}), "") << "two of three, one of two";
}

}  // namespace
}  // namespace fluxpg::supervisor::test
