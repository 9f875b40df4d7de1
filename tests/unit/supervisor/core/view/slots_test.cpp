#include <gtest/gtest.h>

#include "supervisor/core/view/describe.hpp"

namespace fluxpg::supervisor {
namespace {

// `copies` has the slots of each standby.
std::vector<Problem> judge_slots(const std::vector<SlotsReport::Slot>& slots, const std::map<std::string, std::set<std::string>>& copies) {
  ClusterView view{NodeId{{1}}};
  health::Report primary;
  primary.primary = true;
  view.take({}, {view.self(), primary});
  view.take({}, {view.self(), SlotsReport{slots}});
  std::vector<NodeView> nodes;
  for (const auto& [name, copied] : copies) {
    nodes.push_back({.id = NodeId{{2, static_cast<std::uint8_t>(nodes.size())}}, .name = name, .patroni_role = PostgresRole::kReplica});
    SlotsReport report;
    for (const std::string& slot : copied) report.slots.push_back({.name = slot, .copy = true});
    view.take({}, {nodes.back().id, report});
  }
  view.meet({}, nodes, false);
  return slot_problems(view);
}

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
}  // namespace fluxpg::supervisor
