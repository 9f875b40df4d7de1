#include "supervisor/daemon/output/logs/wait_log.hpp"

#include <gmock/gmock.h>

namespace fluxpg::daemon::logs {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class WaitingNode : public ::testing::Test {
 protected:
  // The reason gets a duration that grows. Without one, the cluster is healthy.
  std::vector<std::string> waits(int how_long, const std::string& reason, const std::vector<Advice>& causes = {}) {
    std::vector<std::string> lines;
    for (int second = 0; second < how_long; ++second, now += seconds(1)) {
      supervisor::NodeStatus status;
      if (!reason.empty()) {
        status.add({"no-cluster", "", "there is no cluster yet"});
        status.doing.push_back({"bootstrapping a cluster", reason + " for " + std::to_string(second) + " s"});
      }
      for (const std::string& line : log.take(now, status, causes)) lines.push_back(line);
    }
    return lines;
  }

  WaitLog log;
  TimePoint now = TimePoint(seconds(100));
};

TEST_F(WaitingNode, SaysWhyWithinHalfAMinuteAndWhenTheReasonChanges) {
  EXPECT_THAT(waits(20, "198.18.0.12 is silent", {{"It refuses", "Set HOST_GOSSIP_PORT=1"}}),
              ElementsAre("It refuses. Set HOST_GOSSIP_PORT=1.", HasSubstr("fluxpgctl doctor")));
  EXPECT_THAT(waits(20, "198.18.0.12 is silent"), ElementsAre(HasSubstr("198.18.0.12 is silent"), HasSubstr("Problem no-cluster")));
  EXPECT_THAT(waits(300, "198.18.0.12 is silent"), IsEmpty());
  EXPECT_THAT(waits(20, "198.18.0.13 is silent"), ElementsAre(HasSubstr("198.18.0.13 is silent")));
  EXPECT_FALSE(log.has_ended());
  EXPECT_THAT(waits(1, ""), IsEmpty());
  EXPECT_TRUE(log.has_ended());
  EXPECT_FALSE(log.has_ended());
}

TEST_F(WaitingNode, IsSilentInAUsualStartAndWhileHealthy) {
  EXPECT_THAT(waits(8, "198.18.0.12 is silent"), IsEmpty());
  EXPECT_THAT(waits(60, "", {{"The Flux API gives no usable answer", "Correct FLUX_API_URL"}}), IsEmpty());
  EXPECT_FALSE(log.has_ended());
}

TEST(RepeatedLines, AreLeftOutOnlyWhileTheyAreFrequent) {
  RepeatFilter filter;
  TimePoint now = TimePoint(seconds(100));
  int admitted = 0;
  for (int i = 0; i < 300; ++i, now += seconds(1)) admitted += filter.admits(now, "a is suspect") ? 1 : 0;
  EXPECT_EQ(admitted, 10);
  EXPECT_TRUE(filter.admits(now, "b is suspect"));
  EXPECT_TRUE(filter.admits(now + minutes(1), "a is suspect"));
}

}  // namespace
}  // namespace fluxpg::daemon::logs
