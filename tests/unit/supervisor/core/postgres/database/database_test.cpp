#include "supervisor/core/postgres/database/database.hpp"

#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor {
namespace {

using namespace test;

TEST(AbandonedData, IsKeptIfItWasElected) {
  CoreFixture core{3};
  core.read();
  Database database;
  const auto still_clones = [&](const std::string& leader, const std::string& promoted) {
    core.etcd.put("/service/app/leader", leader);
    core.etcd.put("/service/app/sync", R"({"leader":")" + promoted + R"("})");
    for (int second = 0; second < 20; ++second, core.pass(seconds(1))) {
      database.tick(core.now, core.observed(), false, core.out);
      for (const Asked& one : core.asked()) {
        if (const auto* step = std::get_if<FailoverStep>(&one.purpose))
          database.failover().handle(*step, {core.now, core.observed(), core.etcd.answer(one.call)}, core.out);
      }
    }
    return core.persistent.clones_postgres;
  };
  core.persistent.clones_postgres = true;
  core.postgres.role = PostgresRole::kPrimary;
  EXPECT_TRUE(still_clones("n2", "n1"));
  EXPECT_TRUE(still_clones("n1", record::kLostPrimary)) << "the leader key is left from the old cluster";
  EXPECT_FALSE(still_clones("n1", "n1"));
}

// What Patroni is told on a node with a database, if /sync asks for this one vote.
std::vector<RunPatroni> runs_under(const std::string& voter) {
  CoreFixture core{3};
  core.persistent.life = member_of();
  core.persistent.must_compare_wal = core.host.postgres_data = true;
  core.host.patroni.state = Process::State::kStopped;
  core.etcd.put(record::founded_key("app"), record::to_json(record::Founded{}));
  core.etcd.put("/service/app/config", "{}");
  core.etcd.put("/service/app/initialize", "7");
  core.etcd.put("/service/app/sync", record::unanimous_sync({voter}));
  Database database;
  for (int second = 0; second < 20; ++second, core.pass(seconds(1))) {
    core.read();
    database.tick(core.now, core.observed(), false, core.out);
    for (const Asked& one : core.asked()) {
      if (const auto* step = std::get_if<FailoverStep>(&one.purpose))
        database.failover().handle(*step, {core.now, core.observed(), core.etcd.answer(one.call)}, core.out);
    }
  }
  return core.done<RunPatroni>();
}

TEST(OlderCopy, StartsNoPatroniWhileTheBackupsAreRestored) { EXPECT_TRUE(runs_under(record::kBackups).empty()); }

TEST(OlderCopy, IsNotRewoundBeforeItIsCompared) { EXPECT_TRUE(runs_under("n1").at(0).keeps_data); }

}  // namespace
}  // namespace fluxpg::supervisor
