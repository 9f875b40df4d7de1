// Compares the primary's logical replication slots with the standbys' copies.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "supervisor/core/interface/problem.hpp"

namespace fluxpg::daemon {

struct LogicalSlot {
  std::string name;
  bool failover = false;
  bool active = false;  // a consumer is connected
  bool lost = false;
};

// Standby -> the slots that it could serve after a promotion.
using SlotCopies = std::map<std::string, std::set<std::string>>;

// What only the slot's user can end is a warning.
std::vector<supervisor::Problem> judge_slots(const std::vector<LogicalSlot>& slots,
                                             const SlotCopies& copies);

}  // namespace fluxpg::daemon
