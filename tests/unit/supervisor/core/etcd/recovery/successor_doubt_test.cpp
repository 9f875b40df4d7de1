#include "supervisor/core/etcd/recovery/successor_doubt.hpp"

#include "supervisor/core/etcd/recovery/own_remains.hpp"
#include "supervisor/core/observation/gone.hpp"
#include "tests/unit/supervisor/core/loss_fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

class Successor : public LossTest {
 protected:
  Successor() {
    falls_silent(2), falls_silent(3);
    each_step = [this] { doubt.tick(core.now, core.observed(), core.out); };
  }
  void returns_after_a_day() {
    core.config.was_down_for = std::chrono::hours(24);
    core.host.etcd.state = Process::State::kStopped;
    each_step();
  }
  void first_answer(const std::vector<std::uint8_t>& nodes) {
    discovery::Good answer{"server1", {}};
    for (const std::uint8_t node : nodes) answer.rows.push_back({address_of(node)});
    core.lists(nodes);
    doubt.take(core.observed(), answer);
    each_step();
  }
  // A copy of the volume of node 2 announces itself at the address 9.
  void hears_copy(ClusterId cluster) {
    gossip::NodeInfo copy = holder(2);
    copy.address = address_of(9);
    copy.cluster = cluster;
    const gossip::Rumor rumor{copy.id, copy.incarnation, gossip::State::kAlive, {}, copy};
    const gossip::Ping ping{{}, copy.id, copy.incarnation, copy.gossip_endpoint(), false, {rumor}, {}};
    core.gossip.handle(core.now, gossip::Received{{}, ping});
  }
  bool keeps_etcd_down() const { return core.persistent.absence != Absence::kNone; }

  SuccessorDoubt doubt;
};

TEST_F(Successor, ReturningNodeAsksFluxFirst) {
  returns_after_a_day();
  EXPECT_TRUE(keeps_etcd_down());
  first_answer({1, 2, 3});
  EXPECT_FALSE(keeps_etcd_down());
}

TEST_F(Successor, OutageOfTheApiHoldsItOnlyAMinute) {
  returns_after_a_day();
  for (int i = 0; i < 6; ++i) core.pass(seconds(10)), each_step();
  EXPECT_FALSE(keeps_etcd_down());
}

TEST_F(Successor, DamagedNodeIsNone) {
  gossip::NodeInfo unattached = info_of(3);
  unattached.data = gossip::DataState::kHasEtcd;
  core.hears(unattached);
  returns_after_a_day();
  first_answer({1, 2, 3});
  EXPECT_TRUE(keeps_etcd_down()) << "it may be in the middle of a recovery";
  unattached.data = gossip::DataState::kUnknown;
  core.hears(unattached);
  each_step();
  EXPECT_FALSE(keeps_etcd_down());
}

TEST_F(Successor, SilentRowMayBeTheSuccessor) {
  returns_after_a_day();
  first_answer({1, 9});
  flux_lists({1, 9}, minutes(60));
  EXPECT_TRUE(keeps_etcd_down());
  flux_lists({1}, minutes(2));
  EXPECT_FALSE(keeps_etcd_down());
  EXPECT_TRUE(core.persistent.has_untold_loss);
}

TEST_F(Successor, CopyOfOurVolumeIsNone) {
  core.hears(holder(2)), core.hears(holder(3));
  returns_after_a_day();
  first_answer({1, 2, 3, 9});
  EXPECT_TRUE(keeps_etcd_down());
  hears_copy(core.etcd.cluster);
  each_step();
  EXPECT_FALSE(keeps_etcd_down());
}

TEST_F(Successor, CopyMayHaveGoneOn) {
  core.hears(holder(2)), core.hears(holder(3));
  returns_after_a_day();
  hears_copy(ClusterId{0x5ecc});
  first_answer({1, 2, 3, 9});
  EXPECT_TRUE(keeps_etcd_down());
}

TEST_F(Successor, SilentCopyMayHaveGoneOn) {
  core.hears(holder(2)), core.hears(holder(3));
  hears_copy(core.etcd.cluster);
  core.pass(minutes(1));
  returns_after_a_day();
  first_answer({1, 2, 3, 9});
  EXPECT_TRUE(keeps_etcd_down());
}

TEST_F(Successor, CopyIsNotOursIfNeitherHasACluster) {
  core.hears(holder(2)), core.hears(holder(3));
  core.persistent.life = {};
  hears_copy(ClusterId{});
  core.lists({1, 2, 3, 9});
  EXPECT_EQ(silent_rows(core.now, core.observed()), std::vector{address_of(9)});
}

TEST_F(Successor, UnlistedSuccessorGetsTheTimeToStop) {
  returns_after_a_day();
  first_answer({9});
  flux_lists({1}, seconds(230));
  EXPECT_TRUE(keeps_etcd_down());
  flux_lists({1}, seconds(30));
  EXPECT_FALSE(keeps_etcd_down());
}

TEST_F(Successor, RenewedClaimShowsIt) {
  core.past.repository = core.past.backups = {RepositorySeen::State::kBackups, "", true, minutes(10)};
  returns_after_a_day();
  first_answer({1, 2, 3});
  EXPECT_TRUE(keeps_etcd_down());
}

TEST_F(Successor, EmptyListRulesNoneOut) {
  core.hears(holder(2)), core.hears(holder(3));
  returns_after_a_day();
  doubt.take(core.observed(), discovery::Bad{"server1", discovery::Fault::kEmpty, ""});
  each_step();
  EXPECT_TRUE(keeps_etcd_down());
  core.past.repository = core.past.backups = {RepositorySeen::State::kBackups, "", true, minutes(10)};
  for (int i = 0; i < 7; ++i) core.pass(seconds(10)), core.hears(holder(2)), core.hears(holder(3)), each_step();
  EXPECT_TRUE(keeps_etcd_down()) << "without a list, only the claim can tell";
}

TEST_F(Successor, AnswerBeforeTheFirstTickCounts) {
  core.config.was_down_for = std::chrono::hours(24);
  core.host.etcd.state = Process::State::kStopped;
  first_answer({1, 8, 9});
  EXPECT_EQ(core.persistent.absence, Absence::kWasUnlisted);
}

TEST_F(Successor, UnlistedClusterAsksTheClaimAlthoughAllItsVotersAnswer) {
  core.past.repository = core.past.backups = {RepositorySeen::State::kBackups, "", true, minutes(10)};
  core.hears(holder(2)), core.hears(holder(3));
  returns_after_a_day();
  first_answer({2, 3});
  EXPECT_TRUE(keeps_etcd_down());
}

TEST_F(Successor, UnlistedNodeThatHearsNoListedOneStops) {
  core.host.etcd.state = Process::State::kRunning;
  core.hears(holder(2));
  flux_lists({2, 3}, minutes(10));
  EXPECT_TRUE(core.done<StopEtcd>().empty());
  flux_lists({3}, minutes(3));
  EXPECT_FALSE(core.done<StopEtcd>().empty());
}

// A primary that is cut off writes WAL that is never acknowledged, while its successor commits.
TEST_F(Successor, ListedVoterWithoutALeaderMayGoOnAlone) {
  core.host.etcd.state = Process::State::kRunning;
  MemberId leader{1};
  each_step = [&] {
    core.liveness.answered(node_id(3), core.now.boot, leader);
    doubt.tick(core.now, core.observed(), core.out);
  };
  flux_lists({3}, minutes(10));
  EXPECT_TRUE(core.done<StopEtcd>().empty());
  leader = {};
  flux_lists({3}, minutes(2));
  EXPECT_FALSE(core.done<StopEtcd>().empty());
}

TEST_F(Successor, AnnouncedTimeIsBeforeTheMajorityWent) {
  OwnRemains remains;
  const Now lost = core.now;
  each_step = [&] { remains.tick(core.now, core.observed(), lost.boot, core.out); };
  flux_lists({1}, minutes(2));
  remains.take(core.now, {1, 100, core.now.wall});
  each_step();
  EXPECT_EQ(core.persistent.complete_until_ms, unix_ms(lost.wall - seconds(30)));
}

}  // namespace
}  // namespace fluxpg::supervisor::test
