// Turns the observation into the planner's input: each member, how long it has been silent, and
// whether it is listed.
#pragma once

#include "supervisor/core/etcd/ballot/collector.hpp"
#include "supervisor/core/etcd/membership/facts.hpp"
#include "supervisor/core/observation/learner_progress.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

// A node without a member slot counts itself among the joining nodes.
PlanInput gather(const Now& now, const Observation& observed, const LearnerProgress& learner,
                 const BallotCollector& ballots);
MemberFacts member_facts(const Now& now, const Observation& observed, const etcd::Member& member);
// Evicted voters that no promotion has replaced yet. `history`: newest first.
std::uint32_t unreplaced_evictions(const std::vector<record::Record>& history);

}  // namespace fluxpg::supervisor
