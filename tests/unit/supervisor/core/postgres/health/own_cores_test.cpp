#include "supervisor/core/postgres/health/own_cores.hpp"

#include <gtest/gtest.h>

namespace fluxpg::supervisor::health {
namespace {

Sample server(std::uint64_t timeline, std::size_t sessions) {
  Sample sample;
  sample.timeline = timeline;
  sample.sessions = sessions;
  return sample;
}

struct OwnCoresTest : ::testing::Test {
  const Sample calm_standby = server(0, 29);
  const Sample busy_standby = server(0, 30);
  const Sample calm_primary = server(2, 0);
  const Sample busy_primary = server(2, 30);
  OwnCores cores;
  TimePoint now{minutes(60)};

  bool needed_after(int count, const std::optional<Sample>& sample) {
    for (int second = 0; second < count; ++second) {
      now += seconds(1);
      cores.look(sample, now);
    }
    return cores.are_needed();
  }
};

TEST_F(OwnCoresTest, NewDaemonKeepsThemUntilItSeesCalmStandby) {
  EXPECT_TRUE(needed_after(1, std::nullopt));
  EXPECT_TRUE(needed_after(1, calm_primary));
  EXPECT_FALSE(needed_after(1, calm_standby));
}

TEST_F(OwnCoresTest, NewPrimaryGetsThemAfterTheFailover) {
  needed_after(1, calm_standby);
  EXPECT_FALSE(needed_after(10, calm_primary));
  EXPECT_TRUE(needed_after(1, calm_primary));
}

TEST_F(OwnCoresTest, BusyNewPrimaryGetsThemAtOnce) {
  needed_after(1, calm_standby);
  EXPECT_TRUE(needed_after(1, busy_primary));
}

TEST_F(OwnCoresTest, BusyStandbyKeepsThemForFiveMinutes) {
  needed_after(1, calm_standby);
  EXPECT_TRUE(needed_after(1, busy_standby));
  EXPECT_TRUE(needed_after(299, calm_standby));
  EXPECT_FALSE(needed_after(1, calm_standby));
}

TEST_F(OwnCoresTest, SilentServerMayBeStarving) {
  needed_after(1, calm_standby);
  EXPECT_TRUE(needed_after(11, std::nullopt));
}

}  // namespace
}  // namespace fluxpg::supervisor::health
