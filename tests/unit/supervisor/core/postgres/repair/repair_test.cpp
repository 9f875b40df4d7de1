#include "supervisor/core/postgres/repair/repair.hpp"

#include "supervisor/core/agent/agent.hpp"
#include "supervisor/core/etcd/membership/planner_input.hpp"
#include "tests/unit/supervisor/core/postgres/maintenance/fixture.hpp"

namespace fluxpg::supervisor {
namespace {

using namespace test;

// n2 is the primary, and the database of this node is damaged.
class RepairTest : public MaintenanceFixture {
 protected:
  RepairTest() { seen.database.damage = "a wrong checksum"; }
  void damage_only_etcd() { std::swap(seen.database, seen.membership); }

  // Lets half a minute pass, and makes one attempt. Returns what was set aside or deleted.
  std::string attempt() {
    core.pass(seconds(26));
    report(2, [this](std::uint8_t node, auto& said) {
      if (node == 1) said.fit = said.answers = takes_sessions, said.streams = false;
      if (node == 1) said.primary = core.postgres.role == PostgresRole::kPrimary;
      if (node == 2) of_primary(said);
    });
    each_step = [this, reports = each_step] {
      core.pass(etcd_works || seen.membership.damage.empty() ? seconds(0) : seconds(4));
      reports();
    };
    work.repair().take(seen);
    for (int round = 0; round < 10 && !work.repair().keeps_etcd_down(core.now); ++round) run(milliseconds(500));
    const auto aside = core.done<SetDatabaseAside>();
    return std::string(aside.empty()       ? ""
                       : aside[0].for_good ? "database for good"
                                           : "database") +
           (core.done<SetMembershipAside>().empty() ? "" : "membership") + (core.done<DeleteOldCopy>().empty() ? "" : "old copy");
  }

  DataSeen seen;
  bool etcd_works = false, takes_sessions = false;
  std::function<void(supervisor::health::Report&)> of_primary = [](auto&) {};
};

TEST_F(RepairTest, NeedsMajorityWithoutThisNode) {
  seen = {};
  core.config.damage = "the key is missing";
  third_vouches = false;
  EXPECT_EQ(attempt(), "") << "the etcd here still runs, and the majority needs it";
  third_vouches = true;
  EXPECT_EQ(attempt(), "membership");
  EXPECT_TRUE(work.repair().keeps_etcd_down(core.now));
}

TEST_F(RepairTest, OwnVoteCountsForDatabase) {
  core.dead(3);
  EXPECT_EQ(attempt(), "database");
}

TEST_F(RepairTest, OneFindingReplacesOneCopy) {
  EXPECT_EQ(attempt(), "database");
  run(minutes(1));
  EXPECT_TRUE(core.done<SetDatabaseAside>().empty());
}

TEST_F(RepairTest, NeedsRunningPrimary) {
  leads("n3", "n3");
  EXPECT_EQ(attempt(), "") << "the node that says primary does not hold the key";
  leads("n2", "n2");
  core.dead(2);
  EXPECT_EQ(attempt(), "");
}

TEST_F(RepairTest, NeedsPrimaryThatSyncNames) {
  leads("n2", "n1");
  EXPECT_EQ(attempt(), "");
  leads("n2", "n2");
  EXPECT_EQ(attempt(), "database");
}

TEST_F(RepairTest, LeaderKeepsItsDatabase) {
  leads("n1", "n1");
  core.postgres.role = PostgresRole::kPrimary;
  gossip::NodeInfo own = core.member_info(1);
  own.postgres_role = "primary";
  core.announces(own);
  core.persistent.clones_postgres = true;
  takes_sessions = true;
  of_primary = [](auto& said) { said.primary = false; };
  EXPECT_EQ(attempt(), "");
  damage_only_etcd();
  EXPECT_EQ(attempt(), "membership");
}

TEST_F(RepairTest, ProgramThatWorksKeepsItsData) {
  seen.membership.damage = "crc mismatch";
  seen.database_works = etcd_works = true;
  EXPECT_EQ(attempt(), "");
}

TEST_F(RepairTest, OtherDatabaseIsKept) {
  seen.system_id = "7002";
  EXPECT_EQ(attempt(), "");
  seen.system_id = "7001";
  EXPECT_EQ(attempt(), "database");
}

TEST_F(RepairTest, PausesHoldIt) {
  core.etcd.put("/service/app/config", R"({"pause":true})");
  EXPECT_EQ(attempt(), "");
  core.etcd.put("/service/app/config", "{}");
  core.etcd.put(record::paused_key("app"), "");
  EXPECT_EQ(attempt(), "");
}

TEST_F(RepairTest, NewMembershipNeedsEvictions) {
  core.config.shadow = true;
  seen.membership.damage = "crc mismatch";
  EXPECT_EQ(attempt(), "database");
}

TEST_F(RepairTest, LeavingNodeIsLeftAlone) {
  core.persistent.leave = LeaveState{};
  EXPECT_EQ(attempt(), "");
}

TEST_F(RepairTest, WaitsLongerAfterEachRepair) {
  const WallPoint now = core.now.wall;
  EXPECT_EQ(repair_delay(now, {now}), seconds(30));
  EXPECT_EQ(repair_delay(now, {now - minutes(9), now - minutes(5), now}), seconds(120));
  EXPECT_EQ(repair_delay(now, {now - kRepairsCountFor, now + minutes(1)}), seconds(0));
  seen.database.repairs = {now - minutes(9), now - minutes(5), now};
  for (int round = 0; round < 3; ++round) EXPECT_EQ(attempt(), "");
  EXPECT_EQ(attempt(), "database");
}

TEST_F(RepairTest, CopyThatNeverWorkedIsNotReplaced) {
  seen.database.never_worked = seen.membership.never_worked = true;
  EXPECT_EQ(attempt(), "");
  EXPECT_EQ(work.repair().needs_operator(), "its new data fails as well: a wrong checksum");
  damage_only_etcd();
  EXPECT_EQ(attempt(), "");
}

TEST_F(RepairTest, LostLeaderKeyStopsClaim) {
  before_write = [this] { core.etcd.keys.erase("/service/app/leader"); };
  EXPECT_EQ(attempt(), "");
}

TEST_F(RepairTest, TurnLastsWhileTheCloneGoesOn) {
  EXPECT_EQ(attempt(), "database");
  for (const bool clones : {true, false}) {
    seen = {};
    seen.database_starts = clones;
    EXPECT_EQ(attempt(), "");
    EXPECT_EQ(turn_is_taken(), clones);
  }
}

// The old and the new cluster may have used the same timeline for different writes, so streaming proves nothing.
TEST_F(RepairTest, DataOfAnAbandonedClusterIsKeptForGood) {
  seen = {};
  seen.database_works = core.persistent.clones_postgres = true;
  EXPECT_EQ(attempt(), "database for good");
}

TEST_F(RepairTest, DataOfAnAbandonedClusterIsComparedFirst) {
  seen = {};
  seen.database_works = core.persistent.must_compare_wal = true;
  EXPECT_EQ(attempt(), "");
  EXPECT_FALSE(core.persistent.keeps_postgres());
  core.persistent.must_compare_wal = comparison.has_own_commits = true;
  EXPECT_EQ(attempt(), "database for good");
}

TEST_F(RepairTest, OwnCommitsAreKeptForGood) {
  comparison.has_own_commits = true;
  EXPECT_EQ(attempt(), "database for good");
  EXPECT_TRUE(core.persistent.clones_postgres) << "an interrupted move must keep the rest, too";
}

TEST_F(RepairTest, OldCopyMakesRoomOnlyBesideAPrimary) {
  EXPECT_EQ(attempt(), "database");
  seen = {};
  seen.database_starts = seen.short_of_room = true;
  seen.old_copy = core.now.wall;
  EXPECT_EQ(attempt(), "old copy");
  core.dead(2);
  EXPECT_EQ(attempt(), "");
}

TEST_F(RepairTest, OldCopyWaitsForADayAndASoundPrimary) {
  seen = {};
  seen.database_works = true;
  seen.old_copy = core.now.wall - std::chrono::hours(23);
  EXPECT_EQ(attempt(), "");
  seen.old_copy = core.now.wall - std::chrono::hours(25);
  of_primary = [](auto& said) { said.verified_for = {}; };
  EXPECT_EQ(attempt(), "");
  of_primary = [](auto&) {};
  EXPECT_EQ(attempt(), "old copy");
}

TEST_F(RepairTest, PrimaryMustHaveReadItsPagesAndFoundThemSound) {
  of_primary = [](auto& said) { said.verified_for = {7}; };
  EXPECT_EQ(attempt(), "") << "it has read them for an earlier request";
  of_primary = [](auto& said) { said.doubts_pages = true; };
  EXPECT_EQ(attempt(), "");
  of_primary = [](auto& said) { said.damage_id = 7; };
  EXPECT_EQ(attempt(), "");
  of_primary = [](auto& said) { said.verified_for = {}; };
  EXPECT_EQ(attempt(), "");
  of_primary = [](auto&) {};
  EXPECT_EQ(attempt(), "database");
}

TEST_F(RepairTest, ErrorsAloneProveNothing) {
  seen.failure = seen.database.damage;
  takes_sessions = true;
  for (int round = 0; round < 4; ++round) EXPECT_EQ(attempt(), "") << "the daemon gets a session";
  takes_sessions = false;
  core.postgres.role = PostgresRole::kReplica;
  EXPECT_EQ(attempt(), "") << "Patroni has a session";
  EXPECT_TRUE(core.done<GiveFirstAid>().empty());
}

TEST_F(RepairTest, DamageWaitsUntilThePrimaryServes) {
  comparison.obstacle = "no connection";
  EXPECT_EQ(attempt(), "");
  comparison = {};
  EXPECT_EQ(attempt(), "database");
}

TEST(ForgetfulNode, StartsNoEtcd) {
  for (const std::string damage : {"", "the state is empty"}) {
    CoreFixture core;
    core.config.damage = damage;
    core.host.etcd.state = Process::State::kStopped;
    core.host.etcd_data = true;
    Agent agent(core.config, core.signing, core.persistent, core.now);
    bool started = false;
    for (int second = 0; second < 30; ++second, core.pass(seconds(1))) {
      for (const Action& action : agent.handle(core.now, core.host)) started = started || std::holds_alternative<RunEtcd>(action);
    }
    EXPECT_EQ(started, damage.empty());
  }
}

TEST(ForgetfulNode, PlannedStopOfItsOldIdIsOver) {
  CoreFixture core;
  gossip::NodeInfo old = core.member_info(3);
  old.stopping = true;
  core.hears(old, gossip::State::kDead, minutes(1));
  EXPECT_TRUE(member_facts(core.now, core.observed(), core.etcd.members[2]).stopping);
  gossip::NodeInfo next = info_of(4);
  next.address = old.address;
  core.hears(next);
  core.answers_a_probe(4);
  EXPECT_FALSE(member_facts(core.now, core.observed(), core.etcd.members[2]).stopping);
}

}  // namespace
}  // namespace fluxpg::supervisor
