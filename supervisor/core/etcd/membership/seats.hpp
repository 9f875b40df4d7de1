// Decides who gets a voter's seat, and who gives one up. The seats move toward the eligible nodes,
// one change at a time.
#pragma once

#include <optional>

#include "supervisor/core/etcd/membership/facts.hpp"
#include "supervisor/core/interface/agent_config.hpp"

namespace fluxpg::supervisor {

// How many voters there should be. While the number of instances is unknown, as many as there are.
std::size_t seats(const PlanInput& input, const MembershipSettings& rules);
SeatCount seat_count(const PlanInput& input, const MembershipSettings& rules);

// True if the planner would add this node when it has a seat for it.
bool may_join(const NewcomerFacts& newcomer);

// True if a learner or newcomer like this may become a voter.
bool has_seat_for(Standing standing, bool has_database, const PlanInput& input,
                  const MembershipSettings& rules);

struct DueStepDown {
  const MemberFacts* voter = nullptr;  // in the input
  cause::StepsDown cause;
  std::optional<Wait> obstacle;  // apart from its consent
};

// The live voter that should give up its vote next. That voter and the remover each ask this, and
// both must find the same.
std::optional<DueStepDown> due_step_down(const PlanInput& input, const MembershipSettings& rules);

}  // namespace fluxpg::supervisor
