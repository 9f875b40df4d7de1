// Decides who gets a voter's seat, and who gives one up. The seats move toward the eligible nodes,
// one change at a time.
#pragma once

#include <optional>
#include <string>

#include "supervisor/core/etcd/membership/planner.hpp"

namespace fluxpg::supervisor {

// Without the number of instances, the present voters are as many as there should be.
std::size_t seats(const PlanInput& input, const MembershipSettings& rules);

// True if the planner would add this node when it has a seat for it.
bool may_join(const NewcomerFacts& newcomer);

// True if a learner or newcomer like this may become a voter.
bool has_seat_for(Standing standing, bool has_database, const PlanInput& input,
                  const MembershipSettings& rules);

struct DueStepDown {
  const MemberFacts* voter = nullptr;  // in the input
  std::string reason;
  std::string waits_for;  // apart from its consent; empty: nothing
};

// The live voter that should give up its vote next. That voter and the remover each ask this, and
// both must find the same.
std::optional<DueStepDown> due_step_down(const PlanInput& input, const MembershipSettings& rules);

}  // namespace fluxpg::supervisor
