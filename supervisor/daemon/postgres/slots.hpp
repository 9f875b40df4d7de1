// Compares the primary's logical replication slots with the standbys' copies.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "supervisor/core/interface/problem.hpp"

namespace fluxpg::runtime {

struct LogicalSlot {
  std::string name;
  bool failover = false;
  bool active = false;  // a consumer is connected
  bool lost = false;
};

using SlotCopies = std::map<std::string, std::set<std::string>>;  // standby -> the slots that it could serve after a promotion

// What only the slot's user can end is a warning.
std::vector<supervisor::Problem> judge_slots(const std::vector<LogicalSlot>& slots, const SlotCopies& copies);

}  // namespace fluxpg::runtime
