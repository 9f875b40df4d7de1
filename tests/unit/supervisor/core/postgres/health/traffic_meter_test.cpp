#include "supervisor/core/postgres/health/traffic_meter.hpp"

#include <gtest/gtest.h>

namespace fluxpg::supervisor::health {
namespace {

class TrafficMeterTest : public ::testing::Test {
 protected:
  void read(std::uint64_t trips, const std::string& run = "first", const std::string& node = "a") {
    meter.take(now += seconds(2), run, {{1, {node, trips, trips / 10}}});
  }
  double rate(const std::string& node = "a") const { return meter.loads(now).value()[node].trips; }

  TimePoint now{minutes(1)};
  TrafficMeter meter{seconds(10)};
};

TEST_F(TrafficMeterTest, BurstLeavesTheWindow) {
  read(1000);
  EXPECT_FALSE(meter.loads(now));
  read(1200);
  EXPECT_EQ(rate(), 100);
  EXPECT_EQ(meter.loads(now)->at("a").commits, 10);
  for (int i = 0; i < 4; ++i) read(1200);
  EXPECT_EQ(rate(), 20);
  read(1200);
  EXPECT_EQ(rate(), 0);
}

TEST_F(TrafficMeterTest, CountersThatBeginAgainAreNoTraffic) {
  read(1000), read(1200), read(10);
  EXPECT_FALSE(meter.loads(now));
  read(5000, "second");
  EXPECT_FALSE(meter.loads(now));
  read(5020, "second");
  EXPECT_EQ(rate(), 10);
}

TEST_F(TrafficMeterTest, OldCountsSayNothing) {
  read(0), read(200);
  EXPECT_FALSE(meter.loads(now += seconds(16)));
  read(400);
  EXPECT_FALSE(meter.loads(now));
}

TEST_F(TrafficMeterTest, NumberOfAnotherNodeBringsNoOldCounts) {
  read(1000), read(1040), read(1048, "first", "b");
  EXPECT_EQ(rate("a"), 10);
  EXPECT_EQ(rate("b"), 2);
}

}  // namespace
}  // namespace fluxpg::supervisor::health
