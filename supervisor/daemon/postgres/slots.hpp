// Compares the primary's logical replication slots with the standbys' copies.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

namespace fluxpg::runtime {

struct LogicalSlot {
  std::string name;
  bool failover = false;
  bool active = false;  // a consumer is connected
  bool lost = false;
};

struct SlotFindings {
  std::vector<std::string> problems;  // end by themselves
  std::vector<std::string> remarks;   // only the slot's user can end them, so the cluster stays healthy
};

using SlotCopies = std::map<std::string, std::set<std::string>>;  // standby -> the slots that it could serve after a promotion

SlotFindings judge_slots(const std::vector<LogicalSlot>& slots, const SlotCopies& copies);

}  // namespace fluxpg::runtime
