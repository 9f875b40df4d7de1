#include "supervisor/core/postgres/health/ports.hpp"

#include <gtest/gtest.h>

namespace fluxpg::supervisor::health {
namespace {

using From = PortAnswer::From;

// The fault after so many seconds in which each login gets this answer, or none.
std::string fault_after(int length, bool for_writes, const std::optional<PortAnswer>& answer, bool cluster_commits = true) {
  PortCheck check(for_writes);
  TimePoint now{seconds(100)};
  for (int second = 0; second < length; ++second, now += seconds(1)) {
    if (check.is_due(now, cluster_commits, 3) && answer) check.take(now, *answer);
  }
  return check.fault(now);
}

TEST(Ports, MustLeadToTheRightServer) {
  EXPECT_EQ(fault_after(30, true, PortAnswer{From::kPrimary, 3}), "");
  EXPECT_EQ(fault_after(30, false, PortAnswer{From::kPrimary, 3}), "");
  EXPECT_EQ(fault_after(30, false, PortAnswer{From::kStandby}), "");
  EXPECT_EQ(fault_after(30, true, PortAnswer{From::kUnknownServer}), "");
  EXPECT_EQ(fault_after(30, true, PortAnswer{From::kStandby}), "leads to a standby instead of the primary");
  EXPECT_EQ(fault_after(30, false, PortAnswer{From::kPrimary, 2}), "leads to another primary than the cluster's");
  EXPECT_EQ(fault_after(30, true, PortAnswer{From::kNobody, 0, "refused"}), "leads to no server: refused");
  EXPECT_EQ(fault_after(30, true, std::nullopt), "leads to no server: no answer in time");
}

TEST(Ports, FailoverIsNoFaultOfTheirs) {
  EXPECT_EQ(fault_after(5, true, std::nullopt), "");
  EXPECT_EQ(fault_after(60, true, std::nullopt, /*cluster_commits=*/false), "");
}

TEST(Ports, NewPrimaryIsTriedAtOnce) {
  PortCheck check(true);
  const TimePoint now{seconds(100)};
  ASSERT_TRUE(check.is_due(now, true, 3));
  check.take(now, {From::kPrimary, 3});
  EXPECT_FALSE(check.is_due(now + seconds(1), true, 3));
  EXPECT_TRUE(check.is_due(now + seconds(2), true, 4));
}

}  // namespace
}  // namespace fluxpg::supervisor::health
