// The checker must report each way to lose a commit.
#include "simulation/sim/commits/commit_check.hpp"

#include <gtest/gtest.h>

namespace fluxpg::simulation {

namespace {

// All reigns use the same timeline number.
Wal continued(Wal wal, std::uint32_t reign, int commits) {
  wal.promote(reign, 1);
  for (int i = 0; i < commits; ++i) wal.commit();
  return wal;
}

TEST(Wal, AgreesWithListOfRecords) {
  Random random(1);
  std::vector<Wal> logs(3, continued({}, 1, 0));
  std::vector<std::vector<std::uint32_t>> records(3, {1});
  for (std::uint32_t reign = 2; reign < 500; ++reign) {
    const std::size_t to = random.below(3);
    const std::size_t from = random.below(3);
    const std::size_t end = random.below(records[from].size() + 1);
    logs[to].copy(logs[from], end);
    records[to] = records[from];
    records[to].resize(end);
    if (random.below(3) != 0) {
      logs[to] = continued(logs[to], reign, 2);
      records[to].resize(end + 3, reign);
    }
    ASSERT_EQ(logs[0].common(logs[1]), std::ranges::mismatch(records[0], records[1]).in1 - records[0].begin());
  }
}

class CommitCheckTest : public testing::Test {
 protected:
  CommitCheckTest() { check.acknowledged(0, complete, complete.end()); }
  Simulation sim{{}};
  CommitCheck check{sim};
  Wal complete = continued({}, 1, 5);
  Wal diverged = continued(continued({}, 1, 3), 2, 10);
};

TEST_F(CommitCheckTest, LongerLogWithoutCommitsIsReported) {
  check.promoted(1, diverged, false);
  ASSERT_EQ(sim.violations().size(), 1U);
  EXPECT_EQ(sim.violations()[0].what, "node-1 becomes the primary, and lacks 2 acknowledged commits");
}

TEST_F(CommitCheckTest, LatePromotionIsExcusedUntilItAcknowledges) {
  check.promoted(1, diverged, true);
  EXPECT_TRUE(sim.violations().empty());
  EXPECT_EQ(sim.counts().at("excuse: late-promotion"), 1U);
  check.acknowledged(1, diverged, diverged.end());
  EXPECT_EQ(sim.violations().size(), 1U);
}

TEST_F(CommitCheckTest, NewCommitOfOldPrimaryIsReported) {
  check.promoted(1, continued(complete, 3, 0), false);
  check.acknowledged(0, complete, complete.end());
  EXPECT_TRUE(sim.violations().empty());
  complete.commit();
  check.acknowledged(0, complete, complete.end());
  EXPECT_EQ(sim.violations().size(), 1U);
}

TEST_F(CommitCheckTest, AnnouncedLossCoversOnlyLaterCommits) {
  const std::int64_t acknowledged_at = unix_ms(sim.true_time());
  EXPECT_FALSE(check.accept_announced_loss(diverged, {acknowledged_at + 1, acknowledged_at + 2}));
  EXPECT_TRUE(check.accept_announced_loss(diverged, {acknowledged_at, acknowledged_at + 2}));
  check.promoted(1, diverged, false);
  EXPECT_TRUE(sim.violations().empty());
}

}  // namespace
}  // namespace fluxpg::simulation
