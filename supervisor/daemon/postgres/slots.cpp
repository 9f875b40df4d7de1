#include "supervisor/daemon/postgres/slots.hpp"

namespace fluxpg::runtime {

SlotFindings judge_slots(const std::vector<LogicalSlot>& slots, const SlotCopies& copies) {
  SlotFindings found;
  for (const LogicalSlot& slot : slots) {
    std::string lacking;
    for (const auto& [standby, names] : copies) {
      if (!names.contains(slot.name)) lacking.append(lacking.empty() ? "" : " or ").append(standby);
    }
    if (slot.lost) {
      found.remarks.push_back("the slot " + slot.name +
                              " was given up, because its consumer fell too far behind. Drop it, and begin again");
    } else if (!slot.failover) {
      found.remarks.push_back("a failover would lose the slot " + slot.name + ", because it was made without the option failover");
    } else if (!lacking.empty()) {
      auto& list = slot.active ? found.problems : found.remarks;
      list.push_back("a failover to " + lacking + " would lose the slot " + slot.name +
                     ". It is copied at the latest when its consumer confirms new changes");
    }
  }
  return found;
}

}  // namespace fluxpg::runtime
