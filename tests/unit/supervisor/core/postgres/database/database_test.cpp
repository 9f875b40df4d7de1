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
          database.take(*step, {core.now, core.observed(), core.etcd.answer(one.call)}, core.out);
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

}  // namespace
}  // namespace fluxpg::supervisor
