#include "supervisor/core/etcd/membership/remover_lease.hpp"

#include "supervisor/core/report/membership.hpp"
#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

std::string obstacle(const CoreFixture& core, bool under_ballot = false) {
  const auto why = RemoverLease::disqualification(core.now, core.observed(), under_ballot);
  return why ? report::words(*why, core.observed().unwell) : "";
}

TEST(RemoverEligibility, VoterWithWorkingEtcdIsEligible) { EXPECT_EQ(obstacle(CoreFixture()), ""); }

TEST(RemoverEligibility, OtherNodesAreNotEligible) {
  CoreFixture shadow;
  shadow.config.shadow = true;
  EXPECT_NE(obstacle(shadow), "");
  CoreFixture stopping;
  stopping.stopping = true;
  EXPECT_NE(obstacle(stopping), "");
  EXPECT_NE(obstacle(CoreFixture(), true), "") << "under ballot";
  CoreFixture unwell;
  unwell.unwell = "just resumed";
  EXPECT_EQ(obstacle(unwell), "just resumed");
  CoreFixture leaderless;
  leaderless.etcd.leader = {};
  leaderless.read();
  EXPECT_NE(obstacle(leaderless), "");
  CoreFixture silent;
  silent.pass(seconds(3));
  EXPECT_NE(obstacle(silent), "") << "its own etcd answered too long ago";
  CoreFixture evicted;
  evicted.etcd.members.erase(evicted.etcd.members.begin());
  evicted.read();
  EXPECT_NE(obstacle(evicted), "");
  CoreFixture learner;
  learner.etcd.members[0].learner = true;
  learner.read();
  EXPECT_NE(obstacle(learner), "");
  CoreFixture unbound;
  unbound.etcd.put(record::node_key("app", MemberId{1}), record::to_json(record::Binding{MemberId{1}, node_id(9), "n9", ""}));
  unbound.etcd.members.push_back({MemberId{4}, "n4", {}, {}, true});
  unbound.read();
  EXPECT_NE(obstacle(unbound), "") << "the node key of its member names another node";
}

struct RemoverLeaseTest : ::testing::Test {
  void tick(bool under_ballot = false) { lease.tick(core.now, core.observed(), under_ballot, core.out); }
  void answer(const Asked& asked, const etcd::Result& result) {
    lease.handle(core.now, core.observed(), std::get<LeaseStep>(asked.purpose), result, core.out);
  }
  void answer_all() {
    for (const Asked& one : core.asked()) answer(one, core.etcd.answer(one.call));
  }
  void be_remover() {
    core.hold(lease);
    ASSERT_TRUE(lease.held());
    core.done<Say>();
  }
  std::string log_text() {
    std::string text;
    for (const Say& say : core.done<Say>()) text += say.text;
    return text;
  }
  CoreFixture core;
  RemoverLease lease;
};

TEST_F(RemoverLeaseTest, KeyIsClaimedOnlyIfItDoesNotExist) {
  tick();
  const auto granting = core.asked();
  ASSERT_EQ(calls<etcd::GrantLease>(granting).size(), 1U);
  answer(granting.at(0), core.etcd.answer(granting.at(0).call));
  const auto claiming = core.asked();
  const auto claim = calls<etcd::Txn>(claiming).at(0);
  ASSERT_EQ(claim.compares.size(), 1U);
  EXPECT_EQ(claim.compares[0].key, record::remover_key("app"));
  EXPECT_EQ(claim.compares[0].equals, 0);
  EXPECT_TRUE(claiming.at(0).target.own);
  core.etcd.put(record::remover_key("app"), record::to_json(record::RemoverKey{node_id(2), MemberId{2}}));  // another node is faster
  answer(claiming.at(0), core.etcd.answer(claiming.at(0).call));
  EXPECT_FALSE(lease.held());
}

TEST_F(RemoverLeaseTest, NodeWaitsOneSecondPerLiveVoterWithLowerId) {
  core.etcd.asked = MemberId{3};  // this node is member 3
  core.etcd.put(record::node_key("app", MemberId{3}), record::to_json(record::Binding{MemberId{3}, node_id(1), "n1", ""}));
  core.etcd.put(record::node_key("app", MemberId{1}), record::to_json(record::Binding{MemberId{1}, node_id(3), "n3", ""}));
  core.etcd.members.push_back({MemberId{4}, "n4", {}, {}, true});  // the view reads the node keys again if the list changed
  core.dead(2);
  core.read();
  tick();
  EXPECT_TRUE(core.asked().empty()) << "member 1 goes first; member 2 is dead";
  core.pass(seconds(1));
  tick();
  EXPECT_EQ(calls<etcd::GrantLease>(core.asked()).size(), 1U);
}

TEST_F(RemoverLeaseTest, ExistingOrUnknownKeyIsNotClaimed) {
  core.etcd.put(record::remover_key("app"), record::to_json(record::RemoverKey{node_id(2), MemberId{2}}));
  core.read();
  tick();
  EXPECT_TRUE(core.asked().empty());
  CoreFixture stale;
  stale.pass(seconds(13));
  RemoverLease other;
  other.tick(stale.now, stale.observed(), false, stale.out);
  EXPECT_TRUE(stale.asked().empty());
}

TEST_F(RemoverLeaseTest, VictimOfOpenDecisionDoesNotClaimKey) {
  record::Record own;
  own.change.kind = record::Kind::kRemove;
  own.change.member = MemberId{1};
  own.change.node = node_id(1);
  core.open_record(own);
  core.read();
  core.pass(seconds(5));
  core.read();
  tick();
  EXPECT_TRUE(calls<etcd::GrantLease>(core.asked()).empty());
}

TEST_F(RemoverLeaseTest, TimedOutClaimDoesNotHoldKey) {
  tick();
  const auto granting = core.asked();
  answer(granting.at(0), core.etcd.answer(granting.at(0).call));
  answer(core.asked().at(0), failure(etcd::ErrorKind::kTimeout));
  EXPECT_FALSE(lease.held());
}

TEST_F(RemoverLeaseTest, RenewalsKeepKey) {
  be_remover();
  for (int i = 0; i < 30; ++i) {
    core.pass(seconds(1));
    core.read();
    tick();
    answer_all();
    ASSERT_TRUE(lease.held()) << i;
  }
}

TEST_F(RemoverLeaseTest, KeepAliveWithoutTtlEndsLease) {
  be_remover();
  core.pass(seconds(2));
  tick();
  const auto asked = core.asked();
  ASSERT_EQ(calls<etcd::KeepAlive>(asked).size(), 1U);
  core.etcd.leases.clear();
  answer(asked[0], core.etcd.answer(asked[0].call));
  EXPECT_FALSE(lease.held());
  EXPECT_NE(log_text().find("expired"), std::string::npos);
}

TEST_F(RemoverLeaseTest, AnswerForOtherLeaseDoesNotRenew) {
  be_remover();
  core.pass(seconds(2));
  tick();
  answer(core.asked().at(0), etcd::Lease{etcd::LeaseId{0xdead}, seconds(6)});
  core.pass(seconds(4));
  core.read();
  tick();
  EXPECT_FALSE(lease.held());
}

TEST_F(RemoverLeaseTest, KeyIsReleasedWithoutRenewal) {
  be_remover();
  core.pass(core.config.rules.lease_ttl - milliseconds(1) - seconds(1));
  core.read();
  tick();
  EXPECT_TRUE(lease.held());
  core.pass(milliseconds(1));  // etcd granted the key one second after the request
  core.read();
  tick();
  EXPECT_FALSE(lease.held()) << "the time counts from the request";
}

TEST_F(RemoverLeaseTest, RenewalCountsFromRequest) {
  be_remover();
  core.pass(seconds(2));
  tick();
  const Asked renewal = core.asked().at(0);
  core.pass(seconds(1));
  answer(renewal, core.etcd.answer(renewal.call));
  core.pass(core.config.rules.lease_ttl - seconds(1));
  core.read();
  tick();
  EXPECT_FALSE(lease.held());
}

TEST_F(RemoverLeaseTest, OverwrittenKeyIsLost) {
  be_remover();
  core.etcd.put(record::remover_key("app"), record::to_json(record::RemoverKey{node_id(1), MemberId{1}}));
  core.pass(milliseconds(10));
  core.read();
  tick();
  EXPECT_FALSE(lease.held());
  EXPECT_NE(log_text().find("another one or none"), std::string::npos);
}

TEST_F(RemoverLeaseTest, RecreatedKeyIsLost) {
  be_remover();
  core.etcd.keys.erase(record::remover_key("app"));
  core.etcd.put(record::remover_key("app"), record::to_json(record::RemoverKey{node_id(1), MemberId{1}}));
  core.pass(milliseconds(10));
  core.read();
  tick();
  EXPECT_FALSE(lease.held());
}

TEST_F(RemoverLeaseTest, IneligibleNodeRevokesLeaseAtOnce) {
  be_remover();
  tick(true);
  EXPECT_FALSE(lease.held());
  EXPECT_EQ(calls<etcd::RevokeLease>(core.asked()).size(), 1U);
  EXPECT_NE(log_text().find("under ballot"), std::string::npos);
}

// A deadline in the past would spin the event loop and count as a late timer.
TEST_F(RemoverLeaseTest, OpenRenewalNeedsNoTick) {
  be_remover();
  core.pass(seconds(2));
  tick();
  core.pass(seconds(2) + milliseconds(500));
  core.read();
  tick();
  ASSERT_TRUE(lease.held());
  EXPECT_GT(lease.next_deadline(), core.now.boot);
}

}  // namespace
}  // namespace fluxpg::supervisor::test
