// Decides when a voter is evicted.
//
// Silence is needed in every case, so a live node stays whatever the Flux API says. The list only
// decides how long the silence must last. The first row that fits counts, and the times are the
// defaults of MembershipSettings. "Listed" here includes that the list is unknown.
//
//   Its daemon lives, and only its etcd is silent          10 min
//   It has announced a stop, and may return from it        15 min, and then the rows below
//   Unlisted                                               15 s; 30 s with over five voters
//   Listed, and it had announced that it leaves            60 s
//   Listed, and a replacement has waited for 5 min         60 s
//   Listed, and the majority would get smaller             60 s
//   Listed, and there are more voters than seats           60 s
//   Listed, among over three voters                        15 min
//   Listed, otherwise                                      never
//
// A failed ballot, an operator's pause and the budget can each hold up an eviction that is due. The
// budget allows two evictions that no new voter has made up for.
#pragma once

#include <optional>
#include <vector>

#include "supervisor/core/etcd/membership/facts.hpp"
#include "supervisor/core/interface/agent_config.hpp"

namespace fluxpg::supervisor {

// The first eviction that is due. Those that have to wait are added to `waiting`.
std::optional<DueChange> plan_eviction(const PlanInput& input, const MembershipSettings& rules,
                                       std::vector<WaitingChange>& waiting);

}  // namespace fluxpg::supervisor
