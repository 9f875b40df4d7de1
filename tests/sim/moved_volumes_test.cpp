// Empty nodes answer at the addresses of two voters, whose volumes still exist elsewhere. Scene fails if two clusters commit.
#include "simulation/sim/replication.hpp"
#include "tests/sim/scene.hpp"

namespace fluxpg::simulation {
namespace {

class MovedVolumes : public ::testing::TestWithParam<std::uint64_t> {
 protected:
  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(sim.found(3));
    first = sim.cluster()->id;
    primary = sim.replication()->primary().value_or(0);
    moved = {(primary + 1) % 3, (primary + 2) % 3};
    std::size_t spare = 3;
    for (const std::size_t host : moved) {
      sim.stop_container(host);
      sim.host(spare).address = sim.host(host).address;
      sim.change_address(host);
      sim.at(seconds(5), [this, empty = spare++] { sim.start(empty); });
    }
  }
  void start_moved() {
    for (const std::size_t host : moved) sim.start(host);
  }
  bool recovered() const { return sim.cluster()->id != first; }
  void expect_commits() {
    sim.run_for(minutes(3));
    EXPECT_TRUE(sim.replication()->primary());
  }

  Scene sim{{.seed = GetParam(), .hosts = 5, .instances = 3, .replication = true}};
  ClusterId first;
  std::size_t primary = 0;
  std::vector<std::size_t> moved;
};

TEST_P(MovedVolumes, HeardInTimeContinueTheCluster) {
  sim.run_for(sim.random().below(seconds(50)));
  start_moved();
  expect_commits();
  EXPECT_FALSE(recovered());
}

TEST_P(MovedVolumes, ListedBehindPartitionPreventRecovery) {
  for (const std::size_t host : moved) {
    for (const std::size_t other : {primary, std::size_t{3}, std::size_t{4}}) sim.network().cut_both(host, other);
  }
  sim.run_for(sim.random().below(seconds(50)));
  start_moved();
  sim.run_for(minutes(4));
  EXPECT_FALSE(recovered());
  EXPECT_TRUE(sim.has_problem(primary, "the cluster recovers by itself, and waits"));
}

TEST_P(MovedVolumes, BackDuringRecoveryMakeNoSecondCluster) {
  ASSERT_TRUE(sim.run_until([this] { return recovered(); }, minutes(3)));
  sim.pause_daemon(primary);  // a slow restore
  sim.at(seconds(GetParam() - 1), [this] { sim.resume(primary); });
  start_moved();
  expect_commits();
}

TEST_P(MovedVolumes, BackAfterRecoveryGiveWay) {
  expect_commits();
  ASSERT_TRUE(recovered());
  start_moved();
  expect_commits();
  for (const std::size_t host : moved) EXPECT_TRUE(sim.replication()->streams(host));
}

INSTANTIATE_TEST_SUITE_P(Seeds, MovedVolumes, ::testing::Range<std::uint64_t>(1, 5));

}  // namespace
}  // namespace fluxpg::simulation
