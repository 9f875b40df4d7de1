// Decides how a node becomes a voter: it is added as a learner, and promoted when it has caught up.
//
// A learner does not count for the quorum. So neither its addition nor its removal needs a ballot.
// etcd allows one learner at a time, so by default a learner loses that slot after 10 min without
// progress, or after 30 s of silence. A listed one may be silent for 15 min if no node needs it.
#pragma once

#include <optional>
#include <vector>

#include "supervisor/core/etcd/membership/facts.hpp"
#include "supervisor/core/interface/agent_config.hpp"

namespace fluxpg::supervisor {

// Each returns the first such change that is due, and adds those that have to wait to `waiting`.

// Promotes the learner, or frees its slot.
std::optional<DueChange> plan_learner(const PlanInput& input, const MembershipSettings& rules,
                                      std::vector<WaitingChange>& waiting);
// Adds a newcomer as the learner.
std::optional<DueChange> plan_join(const PlanInput& input, const MembershipSettings& rules,
                                   std::vector<WaitingChange>& waiting);

}  // namespace fluxpg::supervisor
