// Decides when a live voter is removed. That always takes its own signed consent.
#pragma once

#include <optional>
#include <vector>

#include "supervisor/core/etcd/membership/facts.hpp"
#include "supervisor/core/interface/agent_config.hpp"

namespace fluxpg::supervisor {

// Each returns the first such removal that is due, and adds those that have to wait to `waiting`.

// An operator has ordered the voter to leave the cluster.
std::optional<DueChange> plan_leave(const PlanInput& input, std::vector<WaitingChange>& waiting);
// The voter gives up its seat, and stays in the cluster. seats.hpp says which one does.
std::optional<DueChange> plan_step_down(const PlanInput& input, const MembershipSettings& rules,
                                        std::vector<WaitingChange>& waiting);

}  // namespace fluxpg::supervisor
