#include "supervisor/daemon/postgres/slots.hpp"

#include <gtest/gtest.h>

namespace fluxpg::daemon {
namespace {

TEST(LogicalSlots, CopiedSlotIsNotMentioned) {
  const auto found = judge_slots({{"cdc", true, true, false}}, {{"a", {"cdc"}}, {"b", {"cdc"}}});
  EXPECT_TRUE(found.empty());
}

TEST(LogicalSlots, MissingCopyOfUsedSlotIsProblem) {
  const auto found = judge_slots({{"cdc", true, true, false}}, {{"a", {"other"}}, {"b", {"cdc"}}, {"c", {}}});
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].severity, supervisor::Severity::kError);
  EXPECT_TRUE(found[0].text.starts_with("a failover to a or c would lose the slot cdc."));
}

TEST(LogicalSlots, UnusedPlainAndLostSlotsKeepClusterHealthy) {
  const auto found =
      judge_slots({{"unused", true, false, false}, {"plain", false, true, false}, {"old", true, false, true}}, {{"a", {"other"}}});
  for (const auto& each : found) EXPECT_EQ(each.severity, supervisor::Severity::kWarning);
  ASSERT_EQ(found.size(), 3U);
  EXPECT_TRUE(found[0].text.starts_with("a failover to a would lose the slot unused."));
  EXPECT_TRUE(found[1].text.ends_with("without the option failover"));
  EXPECT_TRUE(found[2].text.starts_with("the slot old was invalidated"));
}

}  // namespace
}  // namespace fluxpg::daemon
