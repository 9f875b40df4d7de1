#include "supervisor/daemon/postgres/slots.hpp"

namespace fluxpg::daemon {

std::vector<supervisor::Problem> judge_slots(const std::vector<LogicalSlot>& slots,
                                             const SlotCopies& copies) {
  using supervisor::Severity;
  std::vector<supervisor::Problem> found;
  for (const LogicalSlot& slot : slots) {
    std::string lacking;
    for (const auto& [standby, names] : copies) {
      if (!names.contains(slot.name))
        lacking.append(lacking.empty() ? "" : " or ").append(standby);
    }
    if (slot.lost) {
      found.push_back({"slot-unprotected", "",
                       "the slot " + slot.name +
                           " was invalidated, because its consumer fell too far behind. Drop it, "
                           "and begin again",
                       Severity::kWarning});
    } else if (!slot.failover) {
      found.push_back({"slot-unprotected", "",
                       "a failover would lose the slot " + slot.name +
                           ", because it was made without the option failover",
                       Severity::kWarning});
    } else if (!lacking.empty()) {
      found.push_back({"slot-not-copied", "",
                       "a failover to " + lacking + " would lose the slot " + slot.name +
                           ". It is copied at the latest when its consumer confirms new changes",
                       slot.active ? Severity::kError : Severity::kWarning, slot.name});
    }
  }
  return found;
}

}  // namespace fluxpg::daemon
