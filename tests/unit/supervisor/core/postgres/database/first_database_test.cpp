// The choice between restoring, creating and waiting, and what follows from it for Patroni.
#include "supervisor/core/postgres/database/first_database.hpp"

#include <gtest/gtest.h>

#include "supervisor/core/observation/observer.hpp"
#include "supervisor/core/postgres/database/patroni.hpp"
#include "supervisor/core/report/bootstrap.hpp"
#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

using Holds = RepositorySeen::State;

// A voter without data, in a cluster that was founded a moment ago.
struct FirstDatabaseTest : ::testing::Test {
  FirstDatabaseTest() {
    core.persistent.life = member_of();
    core.host.patroni.state = Process::State::kStopped;
    core.etcd.put(record::founded_key("app"), record::to_json(record::Founded{"t", kCluster, 1, {{node_id(1), "n1", "https://n1"}}}));
    core.read();
  }
  void finds(RepositorySeen seen) {
    settings.has_repository = true;
    core.past.repository = std::move(seen);
    core.past.looked_at = core.now.boot;
  }
  DatabaseChoice choice() const { return choose_database(core.now, core.observed()); }
  bool creates() const { return std::holds_alternative<CreateDatabase>(choice()); }
  bool restores() const { return std::holds_alternative<RestoreDatabase>(choice()); }
  template <class Reason>
  bool waits() const {
    const DatabaseChoice made = choice();
    return std::holds_alternative<DatabaseWait>(made) && std::holds_alternative<Reason>(std::get<DatabaseWait>(made));
  }
  void another_node_has_order(gossip::State state = gossip::State::kAlive) {
    gossip::NodeInfo info = core.member_info(2);
    info.orders_new_database = true;
    core.hears(info, state);
  }
  std::vector<RunPatroni> runs() {
    patroni.tick(core.now, core.observed(), {.by_name = true}, core.out);
    return core.done<RunPatroni>();
  }
  void tick() { first.tick(core.now, core.observed(), false, core.out); }

  CoreFixture core;
  FirstDatabaseSettings& settings = core.config.first_database;
  Patroni patroni;
  FirstDatabase first;
};

TEST_F(FirstDatabaseTest, OnlyAnEmptyRepositoryAllowsANewOne) {
  EXPECT_TRUE(creates()) << "without a repository";
  settings.has_repository = true;
  EXPECT_TRUE(waits<database_wait::NoLookYet>());
  finds({Holds::kUnknown, "403"});
  EXPECT_TRUE(waits<database_wait::RepositoryIsUnknown>());
  finds({Holds::kNoBackup, "only a claim"});
  EXPECT_TRUE(waits<database_wait::NoBackup>());
  finds({Holds::kEmpty});
  EXPECT_TRUE(creates());
  core.pass(seconds(61));
  EXPECT_TRUE(waits<database_wait::NoLookYet>()) << "an old look proves nothing";
}

TEST_F(FirstDatabaseTest, BackupsAreRestoredWhenTheirClaimHasEnded) {
  finds({Holds::kBackups, "", false, seconds(1)});
  EXPECT_TRUE(waits<database_wait::WriterMayLive>());
  finds({Holds::kBackups, "", true, seconds(1)});
  EXPECT_TRUE(waits<database_wait::WriterLives>());
  settings.restores = true;
  EXPECT_TRUE(restores()) << "a drill";
  settings = {.expected_id = "7", .until = WallPoint{}};
  core.persistent.has_met_database = true;
  core.past.app = {.public_secret = "CLUSTER_SECRET"};
  finds({Holds::kBackups, "", true, seconds(0)});
  EXPECT_TRUE(restores()) << "all that only forbids a new database";
}

TEST_F(FirstDatabaseTest, EachSignOfAgeForbidsANewOne) {
  finds({Holds::kEmpty});
  core.past.app = {};
  EXPECT_TRUE(waits<database_wait::NoHistoryYet>());
  core.past.app = {true, core.now.wall - kAppIsNewFor - seconds(1)};
  EXPECT_TRUE(waits<database_wait::AppIsOld>());
  core.past.app = {true, core.now.wall - kAppIsNewFor};
  EXPECT_TRUE(creates());
  core.past.app = {};
  core.config.listing.from_nodes = true;
  settings.until = core.now.wall + seconds(1);
  EXPECT_TRUE(creates());
  settings.until = core.now.wall;
  EXPECT_TRUE(waits<database_wait::LastDayIsOver>());
}

TEST_F(FirstDatabaseTest, OrderOfALiveNodeEndsOnlyDoubtsAboutThePast) {
  finds({Holds::kUnknown, "403"});
  core.persistent.has_met_database = true;
  another_node_has_order(gossip::State::kDead);
  EXPECT_FALSE(creates());
  another_node_has_order();
  EXPECT_TRUE(creates());
  settings.lacks_volume = true;
  EXPECT_TRUE(waits<database_wait::NoVolume>());
  core.past.app.public_secret = "CLUSTER_SECRET";
  EXPECT_TRUE(waits<database_wait::SecretIsPublic>());
  settings.expected_id = "7";
  EXPECT_TRUE(waits<database_wait::DatabaseIsExpected>());
  settings = {.accepts_public_secrets = true};
  EXPECT_TRUE(creates());
}

TEST_F(FirstDatabaseTest, OrderCountsOnlyWhileItIsAwaited) {
  finds({Holds::kBackups, "", false, seconds(30)});
  tick();
  first.take_order(core.out);
  EXPECT_FALSE(first.has_order()) << "the restore is about to begin";
  finds({Holds::kUnknown, "403"});
  tick();
  first.take_order(core.out);
  tick();
  EXPECT_TRUE(first.has_order());
  core.etcd.put("/service/app/config", "{}");
  core.etcd.put("/service/app/initialize", "7");
  core.pass(seconds(10));
  core.read();
  tick();
  EXPECT_FALSE(first.has_order());
  EXPECT_TRUE(core.persistent.has_met_database);
}

TEST_F(FirstDatabaseTest, DatabaseThatIsStillBeingMadeIsNotRemembered) {
  gossip::NodeInfo maker = core.member_info(2);
  maker.system_id = "7";
  core.hears(maker);
  tick();
  EXPECT_FALSE(core.persistent.has_met_database);
}

TEST_F(FirstDatabaseTest, OneLookRunsAtATime) {
  settings.has_repository = true;
  tick();
  ASSERT_TRUE(first.needs_look());
  Observer observer(core.config, core.signing, core.persistent, info_of(1), 1, core.now);
  const auto looks_after = [&](Duration time) {
    core.pass(time);
    observer.look_at_repository(core.now, true, core.out);
    return core.done<LookAtRepository>().size();
  };
  EXPECT_EQ(looks_after(seconds(0)), 1U);
  EXPECT_EQ(looks_after(seconds(60)), 0U);
  observer.take(core.now, RepositorySeen{});
  EXPECT_EQ(looks_after(seconds(5)), 1U);
}

TEST_F(FirstDatabaseTest, FailedLookHidesAClaimOnlyAfterTenMinutes) {
  Observer observer(core.config, core.signing, core.persistent, info_of(1), 1, core.now);
  observer.take(core.now, RepositorySeen{Holds::kBackups, "", true, minutes(10)});
  for (const bool is_known : {true, false}) {
    core.pass(minutes(5));
    observer.take(core.now, RepositorySeen{});
    EXPECT_EQ(observer.observed(core.now).past.backups.has_value(), is_known);
  }
}

TEST_F(FirstDatabaseTest, PatroniFollowsTheChoice) {
  finds({Holds::kUnknown, "403"});
  EXPECT_TRUE(runs().empty());
  finds({Holds::kBackups});
  EXPECT_TRUE(runs().at(0).restores);
  core.host.patroni.state = Process::State::kRunning;
  core.pass(seconds(5));
  core.read();
  finds({Holds::kUnknown, "503"});
  EXPECT_TRUE(runs().empty());
  EXPECT_TRUE(core.done<StopPatroni>().empty()) << "the restore waits for the repository";
  finds({Holds::kBackups, "", true, minutes(10)});
  EXPECT_TRUE(runs().empty());
  EXPECT_EQ(core.done<StopPatroni>().size(), 1U);
}

TEST_F(FirstDatabaseTest, RestartedDaemonDoesNotTurnARestoreIntoAnEmptyDatabase) {
  settings.has_repository = true;
  core.host.postgres_data = true;  // restored, and not started yet
  EXPECT_TRUE(runs().at(0).restores);
}

TEST(FirstDatabaseWords, NameTheCommandExactlyWhereItHelps) {
  using namespace database_wait;
  for (const DatabaseWait& wait :
       std::vector<DatabaseWait>{NoLookYet{}, RepositoryIsUnknown{}, NoBackup{}, WriterMayLive{}, WriterLives{}, NoHistoryYet{}, AppIsOld{},
                                 LastDayIsOver{}, HasMetDatabase{}, DatabaseIsExpected{}, SecretIsPublic{}, NoVolume{}}) {
    const std::string words = report::awaited(wait) + report::why_no_database(wait);
    EXPECT_EQ(words.find("found --new-database") != std::string::npos, operator_may_end(wait)) << words;
  }
}

}  // namespace
}  // namespace fluxpg::supervisor::test
