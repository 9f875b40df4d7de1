// Decides which change of etcd's members is due: at most one, with its cause.
//
// A plan is a pure function of the facts. Each node makes one for `status`, and only the remover
// acts on its own (reconciler.hpp). The plan alone removes no voter: a ballot has to confirm it.
//
// A new rule goes into the file of its kind of change:
// - evictions.cpp: the removal of a voter that is dead, or whose etcd is.
// - voluntary.cpp and seats.cpp: the removal of a live voter that consents.
// - joining.cpp: learners and newcomers.
//
// It gets a Cause or a Wait in interface/reasons/membership.hpp, whose sentence the compiler then
// demands in report/membership.cpp. Prefer a Cause of an existing record::Rule, because a remover
// of an older release carries out no decision whose rule it does not know. A new time goes into
// interface/agent_config.hpp. A new fact goes into facts.hpp and planner_input.cpp, and also into
// gossip/core/member.hpp if nodes announce it.
#pragma once

#include <optional>
#include <vector>

#include "supervisor/core/etcd/membership/facts.hpp"
#include "supervisor/core/interface/agent_config.hpp"

namespace fluxpg::supervisor {

struct Plan {
  std::optional<DueChange> change;
  std::vector<WaitingChange> waiting;  // of those that were looked at before that one
};

Plan plan(const PlanInput& input, const MembershipSettings& rules);

}  // namespace fluxpg::supervisor
