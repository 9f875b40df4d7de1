#include "simulation/life/life.hpp"

#include "simulation/sim/replication.hpp"
#include "tests/sim/scene.hpp"

namespace fluxpg::simulation {
namespace {

TEST(Life, AnotherDatabaseThanTheExpectedOneIsAWarning) {
  Scene scene({.first_database = {.expected_id = "7400000000000000000"}});
  scene.host(0).system_id = "7300000000000000001";
  scene.host(0).timeline = 1;
  scene.host(0).lsn = 1000;
  scene.found(3);
  const supervisor::NodeStatus status = scene.snapshot(1);
  EXPECT_EQ(status.system_id, "7300000000000000001");
  EXPECT_EQ(std::ranges::count(status.warnings, supervisor::Code("unexpected-database"), &supervisor::Problem::code), 1);
}

TEST(Life, DaemonMayCrashWhileItsDiskIsMeasured) {
  Scene scene({.replication = true});
  scene.found(3);
  // One of these crashes falls on an action that the measurement of the disk causes.
  for (int round = 0; round < 200; ++round) {
    scene.replication()->run_large_query(0);
    scene.replication()->pile_up_wal(0, seconds(2));
    scene.host(0).crash_in = scene.random().below(20);
    scene.run_for(seconds(1));
    scene.start_daemon(0);
  }
  EXPECT_TRUE(scene.writable());
}

TEST(Life, UnreachableNodeDoesNotFillTheLog) {
  std::size_t lines = 0;
  Simulation scene({.trace = [&lines](const std::string& line) { lines += line.find(" is suspect") == std::string::npos ? 0U : 1U; }});
  for (std::size_t host = 0; host < 3; ++host) scene.start(host);
  scene.run_for(minutes(2));
  for (const Service service : kServices) scene.network().close(2, service);
  scene.run_for(minutes(1));
  const std::size_t at_first = lines;
  scene.run_for(minutes(1));
  EXPECT_GT(at_first, 0U);
  EXPECT_EQ(lines, at_first);
}

TEST(Life, SameSeedGivesTheSameLife) {
  const LifePlan plan{.events = 4, .instances = 3};
  const Life first = play_life(1, plan);
  const Life second = play_life(1, plan);
  EXPECT_EQ(first.counts, second.counts);
  EXPECT_EQ(first.length, second.length);
  EXPECT_GT(first.length, std::chrono::hours(24));
}

TEST(Life, HundredNodesReplaceAMemberAndFailOver) {
  constexpr std::size_t kNodes = 100;
  Scene scene({.hosts = kNodes + 1, .instances = 5, .replication = true});
  scene.found(5);
  scene.set_instances(kNodes);
  for (std::size_t host = 5; host < kNodes; ++host) scene.start(host);
  const Replication& database = *scene.replication();
  const auto all_stream = [&] {
    std::size_t streaming = 0;
    for (std::size_t host = 0; host < scene.hosts(); ++host) streaming += database.streams(host) ? 1U : 0U;
    return database.primary() && streaming == kNodes - 1;
  };
  ASSERT_TRUE(scene.run_until(all_stream, minutes(2)));

  // A tenth of the other nodes fails together with the primary.
  const std::size_t old = database.primary().value_or(0);
  scene.uninstall(old);
  scene.flux().unlist(scene.host(old).address);
  for (std::size_t host = 90; host < kNodes; ++host) scene.vanish(host);
  EXPECT_TRUE(scene.run_until([&] { return database.primary().value_or(old) != old; }, seconds(10)));
  for (std::size_t host = 90; host <= kNodes; ++host) scene.start(host);
  EXPECT_TRUE(scene.run_until([&] { return scene.has_forgotten(old); }, seconds(55)));
  EXPECT_TRUE(scene.run_until([&] { return scene.voters() == 5 && all_stream(); }, minutes(1)));
}

}  // namespace
}  // namespace fluxpg::simulation
