#include "supervisor/daemon/postgres/slots.hpp"

#include <gtest/gtest.h>

namespace fluxpg::runtime {
namespace {

TEST(LogicalSlots, CopiedSlotIsNotMentioned) {
  const SlotFindings found = judge_slots({{"cdc", true, true, false}}, {{"a", {"cdc"}}, {"b", {"cdc"}}});
  EXPECT_TRUE(found.problems.empty());
  EXPECT_TRUE(found.remarks.empty());
}

TEST(LogicalSlots, MissingCopyOfUsedSlotIsProblem) {
  const SlotFindings found = judge_slots({{"cdc", true, true, false}}, {{"a", {"other"}}, {"b", {"cdc"}}, {"c", {}}});
  ASSERT_EQ(found.problems.size(), 1U);
  EXPECT_TRUE(found.problems[0].starts_with("a failover to a or c would lose the slot cdc."));
}

TEST(LogicalSlots, UnusedPlainAndLostSlotsKeepClusterHealthy) {
  const SlotFindings found =
      judge_slots({{"unused", true, false, false}, {"plain", false, true, false}, {"old", true, false, true}}, {{"a", {"other"}}});
  EXPECT_TRUE(found.problems.empty());
  ASSERT_EQ(found.remarks.size(), 3U);
  EXPECT_TRUE(found.remarks[0].starts_with("a failover to a would lose the slot unused."));
  EXPECT_TRUE(found.remarks[1].ends_with("without the option failover"));
  EXPECT_TRUE(found.remarks[2].starts_with("the slot old was given up"));
}

}  // namespace
}  // namespace fluxpg::runtime
