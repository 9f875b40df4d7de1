#include <gtest/gtest.h>

#include "supervisor/core/interface/status.hpp"

namespace fluxpg::supervisor {
namespace {

TEST(Problems, HealthFollowsFromTheWorst) {
  NodeStatus status;
  status.warn("no-alerts", "", "a warning");
  status.add({"disk-low", "", ""});
  EXPECT_EQ(status.health(), Health::kHealthy);
  status.add({"disk-low", "n1", "little room"});
  EXPECT_EQ(status.health(), Health::kDegraded);
  status.add({"majority-lost", "", "lost", Severity::kCritical});
  EXPECT_EQ(status.health(), Health::kMajorityLost);
}

}  // namespace
}  // namespace fluxpg::supervisor
