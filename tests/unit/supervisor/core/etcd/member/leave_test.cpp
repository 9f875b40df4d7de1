#include "supervisor/core/etcd/member/leave.hpp"

#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

using Stage = LeaveState::Stage;

// Node 1 is an etcd follower. All nodes are alive.
struct LeaveTest : ::testing::Test {
  LeaveTest() { use_voters(3); }
  void use_voters(std::uint8_t voters) {
    core = std::make_unique<CoreFixture>(voters);
    core->etcd.leader = MemberId{2};
    core->postgres.role = PostgresRole::kReplica;
    core->persistent.life = member_of();
    core->host.etcd.state = core->host.patroni.state = Process::State::kRunning;
    core->read();
    core->asked();
  }
  void begin() { leave.begin(core->now, core->observed(), core->out); }
  void tick() { leave.tick(core->now, core->observed(), answer, core->out); }
  void cancel() { leave.cancel(core->persistent, core->out); }
  // Advances the time, reads etcd and ticks.
  void later(Duration time = seconds(1)) {
    core->pass(time);
    core->read();
    tick();
  }
  void remove_member() {
    core->etcd.members.erase(core->etcd.members.begin());
    later();
  }
  std::optional<Stage> stage() const { return core->persistent.leave ? std::optional(core->persistent.leave->stage) : std::nullopt; }
  std::string detail() const { return leave.view(core->persistent)->detail; }

  std::unique_ptr<CoreFixture> core;
  Leave leave;
  LeaveAnswer answer{true};
};

TEST_F(LeaveTest, FollowerSavesConsentAtOnce) {
  begin();
  EXPECT_EQ(core->done<Persist>().size(), 1U);
  tick();
  EXPECT_EQ(stage(), Stage::kConsents);
  EXPECT_TRUE(core->persistent.consents());
  const auto saved = core->done<Persist>();
  ASSERT_EQ(saved.size(), 1U);
  EXPECT_TRUE(saved[0].state.consents());
}

TEST_F(LeaveTest, IsRefusedForTheOnlyVoterOrWithoutCluster) {
  use_voters(1);
  begin();
  EXPECT_EQ(stage(), std::nullopt);
  EXPECT_EQ(leave.view(core->persistent)->state, LeaveView::State::kRefused);
  EXPECT_NE(detail().find("the only voter"), std::string::npos);
  core->view = EtcdView("app", 10);  // nothing was read of any etcd
  core->persistent.life = life::Unattached{};
  begin();
  EXPECT_EQ(stage(), std::nullopt);
  EXPECT_NE(detail().find("no cluster"), std::string::npos);
}

TEST_F(LeaveTest, IsRefusedIfOtherVotersLeftFirst) {
  begin();
  tick();
  core->etcd.members.resize(1);
  later();
  EXPECT_EQ(stage(), std::nullopt);
  EXPECT_EQ(leave.view(core->persistent)->state, LeaveView::State::kRefused);
}

TEST_F(LeaveTest, WaitsForEnoughLiveVoters) {
  core->dead(3);
  begin();
  tick();
  EXPECT_EQ(stage(), Stage::kHandsOver);
  EXPECT_EQ(detail(), "1 more of the other voters to live: 2 have to sign, and 1 live");
  core->hears(core->member_info(3));
  later();
  EXPECT_EQ(stage(), Stage::kConsents);
}

TEST_F(LeaveTest, WaitsWhileEvictionsArePaused) {
  core->etcd.put(record::paused_key("app"), "{}");
  core->read();
  begin();
  tick();
  EXPECT_EQ(stage(), Stage::kHandsOver);
  EXPECT_NE(detail().find("paused"), std::string::npos);
}

TEST_F(LeaveTest, PrimarySwitchesOverFirst) {
  core->postgres.role = PostgresRole::kPrimary;
  begin();
  tick();
  tick();
  EXPECT_TRUE(leave.asks_maintenance());
  EXPECT_EQ(detail(), "another node to become PostgreSQL's primary");
  EXPECT_EQ(stage(), Stage::kHandsOver);
  core->postgres.role = PostgresRole::kReplica;
  later();
  EXPECT_EQ(stage(), Stage::kConsents);
  core->postgres.role = PostgresRole::kPrimary;  // the new primary has died
  later();
  EXPECT_EQ(stage(), Stage::kHandsOver);
}

TEST_F(LeaveTest, ConsentWaitsForMaintenance) {
  answer = {false, "another standby"};
  begin();
  tick();
  EXPECT_EQ(stage(), Stage::kHandsOver);
  EXPECT_EQ(detail(), "another standby");
  answer = {true};
  later();
  EXPECT_EQ(stage(), Stage::kConsents);
}

TEST_F(LeaveTest, IsRefusedWithoutHealthyReplica) {
  core->postgres.role = PostgresRole::kPrimary;
  begin();
  tick();
  answer = {false, "", "no healthy replica"};
  tick();
  EXPECT_EQ(stage(), std::nullopt);
  EXPECT_EQ(leave.view(core->persistent)->state, LeaveView::State::kRefused);
  EXPECT_EQ(detail(), "no healthy replica");
}

TEST_F(LeaveTest, EtcdLeaderHandsOverToLiveVoter) {
  use_voters(5);
  core->etcd.leader = MemberId{1};
  core->dead(2);
  core->read();
  begin();
  tick();
  auto moves = calls<etcd::TransferLeadership>(core->asked());
  ASSERT_EQ(moves.size(), 1U);
  EXPECT_EQ(moves[0].to, MemberId{3});
  EXPECT_EQ(detail(), "another voter to lead etcd");
  for (int i = 0; i < 3; ++i) later();
  moves = calls<etcd::TransferLeadership>(core->asked());
  ASSERT_EQ(moves.size(), 1U);
  EXPECT_EQ(moves[0].to, MemberId{4}) << "the first one may be unable to lead";
  core->etcd.leader = MemberId{4};
  later();
  EXPECT_EQ(stage(), Stage::kConsents);
}

TEST_F(LeaveTest, EtcdLeaderDoesNotHandOverToLeavingVoter) {
  use_voters(5);
  core->etcd.leader = MemberId{1};
  gossip::NodeInfo leaving = core->member_info(2);
  leaving.leaving = true;
  core->hears(leaving);
  core->read();
  begin();
  tick();
  const auto moves = calls<etcd::TransferLeadership>(core->asked());
  ASSERT_EQ(moves.size(), 1U);
  EXPECT_EQ(moves[0].to, MemberId{3});
}

TEST_F(LeaveTest, NodeStopsItsProcessesAfterRemoval) {
  begin();
  tick();
  later();
  EXPECT_EQ(stage(), Stage::kConsents);
  EXPECT_TRUE(core->done<StopPatroni>().empty());
  remove_member();
  EXPECT_EQ(stage(), Stage::kLeft);
  answer = {};
  later();
  EXPECT_TRUE(core->done<StopPatroni>().empty() && leave.asks_maintenance());
  answer = {true};
  later();
  EXPECT_EQ(core->done<StopPatroni>().size(), 1U);
  EXPECT_TRUE(core->done<StopEtcd>().empty()) << "a removed etcd ends by itself";
  for (int i = 0; i < 16; ++i) later();
  EXPECT_FALSE(core->done<StopEtcd>().empty());
  core->host.etcd.state = core->host.patroni.state = Process::State::kStopped;
  core->done<StopPatroni>();
  answer = {};
  for (int i = 0; i < 6; ++i) later();
  EXPECT_TRUE(core->done<StopPatroni>().empty());
  EXPECT_EQ(leave.view(core->persistent)->state, LeaveView::State::kLeft);
}

TEST_F(LeaveTest, MemberListOfOtherClusterIsIgnored) {
  begin();
  tick();
  core->memory().cluster = ClusterId{0xbad};
  remove_member();
  EXPECT_EQ(stage(), Stage::kConsents);
}

TEST_F(LeaveTest, NonMemberLeavesAfterSwitchover) {
  core->etcd.members.erase(core->etcd.members.begin());
  core->read();
  core->postgres.role = PostgresRole::kPrimary;
  begin();
  tick();
  EXPECT_EQ(stage(), Stage::kHandsOver);
  core->postgres.role = PostgresRole::kReplica;
  later();
  later();
  EXPECT_EQ(stage(), Stage::kLeft);
}

TEST_F(LeaveTest, CancelIsSaved) {
  begin();
  tick();
  core->done<Persist>();
  cancel();
  EXPECT_EQ(stage(), std::nullopt);
  const auto saved = core->done<Persist>();
  ASSERT_EQ(saved.size(), 1U);
  EXPECT_FALSE(saved[0].state.leave);
  EXPECT_FALSE(leave.view(core->persistent));
  cancel();
  EXPECT_TRUE(core->done<Persist>().empty());
}

TEST_F(LeaveTest, LeavingNodeCannotBecomeRemover) {
  begin();
  EXPECT_EQ(RemoverLease::disqualification(core->now, core->observed(), false), Disqualification::kLeaving);
}

}  // namespace
}  // namespace fluxpg::supervisor::test
