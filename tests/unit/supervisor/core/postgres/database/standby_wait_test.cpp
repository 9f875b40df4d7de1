#include "supervisor/core/postgres/database/standby_wait.hpp"

#include "tests/unit/supervisor/core/loss_fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

// No standby streams.
class LonePrimary : public LossTest {
 protected:
  LonePrimary() {
    keys.members["n1"].waits_for_standby = true;
    each_step = [this] { wait.tick(core.now, core.observed(), keys); };
  }
  bool commits_alone() { return each_step(), wait.alone_under() == keys.sync_revision; }

  StandbyWait wait;
};

TEST_F(LonePrimary, WaitsUntilEachStandbyIsGone) {
  falls_silent(2), falls_silent(3);
  flux_lists({1, 3}, minutes(120));
  EXPECT_FALSE(commits_alone());
  EXPECT_EQ(wait.awaited(), "n3");
  flux_lists({1}, seconds(130));
  EXPECT_TRUE(commits_alone());
  keys.strict_commit = true;
  EXPECT_FALSE(commits_alone());
}

TEST_F(LonePrimary, WaitsUntilALiveStandbyResignsOrLeaves) {
  flux_lists({1}, minutes(120));
  EXPECT_FALSE(commits_alone());
  gossip::NodeInfo resigned = holder(2), leaving = holder(3);
  resigned.condition = {.has_resigned = true};
  leaving.leaving = true;
  core.hears(resigned), core.hears(leaving);
  EXPECT_TRUE(commits_alone());
}

TEST_F(LonePrimary, DoesNotWaitForSurplusNodes) {
  falls_silent(2), falls_silent(3);
  core.instances = 1;
  EXPECT_TRUE(commits_alone());
}

TEST_F(LonePrimary, TimeLimitNeedsItsOwnRow) {
  core.config.rules.standby_wait = minutes(5);
  flux_lists({2, 3}, minutes(10));
  EXPECT_FALSE(commits_alone());
  flux_lists({1, 2, 3}, seconds(10));
  EXPECT_TRUE(commits_alone());
}

TEST_F(LonePrimary, NewDatabaseWaitsAMinuteForItsFirstStandby) {
  keys.standbys.clear();
  flux_lists({1, 2, 3}, seconds(60));
  EXPECT_FALSE(commits_alone());
  flux_lists({1, 2, 3}, seconds(10));
  EXPECT_TRUE(commits_alone());
}

TEST_F(LonePrimary, SoDoesAForcedOne) {
  keys.standbys = {std::string(record::kLostPrimary)};
  flux_lists({1, 2, 3}, seconds(60));
  EXPECT_FALSE(commits_alone());
  flux_lists({1, 2, 3}, seconds(10));
  EXPECT_TRUE(commits_alone());
}

class IdleStandby : public LossTest {
 protected:
  IdleStandby() {
    each_step = [this] { resignation.tick(core.now, core.observed(), streams, core.out); };
  }
  void hears_primary(Standing standing, ClusterId cluster = kCluster) {
    gossip::NodeInfo primary = holder(2);
    primary.cluster = cluster;
    primary.postgres_role = "primary";
    primary.roles = {.standing = static_cast<std::uint32_t>(standing)};
    core.hears(primary);
  }
  bool has_resigned_after(Duration time) { return flux_lists({1, 2, 3}, time), Resignation::holds(core.observed()); }

  Resignation resignation;
  bool streams = false;
};

TEST_F(IdleStandby, ResignsAfterTenMinutesUntilItStreams) {
  hears_primary(Standing::kEligible);
  EXPECT_FALSE(has_resigned_after(minutes(10)));
  EXPECT_TRUE(has_resigned_after(seconds(10)));
  streams = true;
  EXPECT_FALSE(has_resigned_after(minutes(1)));
}

TEST_F(IdleStandby, StaysIfThePrimaryIsAtFault) {
  hears_primary(Standing::kUnreachable);
  EXPECT_FALSE(has_resigned_after(minutes(30)));
}

TEST_F(IdleStandby, StaysBesideThePrimaryOfAnotherCluster) {
  hears_primary(Standing::kEligible, ClusterId{0xbad});
  EXPECT_FALSE(has_resigned_after(minutes(30)));
}

TEST_F(IdleStandby, PartOfACopyCountsAsLost) {
  EXPECT_FALSE(Resignation::holds(core.observed()));
  core.host.lacks_parts = true;
  EXPECT_TRUE(Resignation::holds(core.observed()));
}

TEST_F(IdleStandby, LostCopyCountsAtOnceAndARewindDoesNot) {
  core.host.postgres_data = false;
  EXPECT_TRUE(Resignation::holds(core.observed()));
  core.host.is_half_rewound = true;
  EXPECT_FALSE(Resignation::holds(core.observed()));
}

}  // namespace
}  // namespace fluxpg::supervisor::test
