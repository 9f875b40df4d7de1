// Decides when a voter is evicted.
//
// Silence is needed in every case, so a live node stays whatever the Flux API says. The list only
// decides how long the silence must last. These are the defaults of MembershipSettings:
//
//   Unlisted                                               15 s; 30 s with over five voters
//   Listed or unknown, and the eviction gains something    60 s
//   Listed or unknown, among over three voters             15 min
//   Listed or unknown, otherwise                           never
//   After it has announced a planned stop                  15 min, unless it has stopped for good
//   Only its etcd is silent                                10 min
//
// A failed ballot, an operator's pause and the budget can each hold up an eviction that is due.
#pragma once

#include <optional>
#include <vector>

#include "supervisor/core/etcd/membership/facts.hpp"
#include "supervisor/core/interface/settings.hpp"

namespace fluxpg::supervisor {

// The first eviction that is due. Those that have to wait are added to `waiting`.
std::optional<DueChange> plan_eviction(const PlanInput& input, const MembershipSettings& rules,
                                       std::vector<WaitingChange>& waiting);

}  // namespace fluxpg::supervisor
