// The sentences about a bootstrap, and about nodes that wait instead of creating a database.
#pragma once

#include <string>
#include <vector>

#include "supervisor/core/interface/reasons/bootstrap.hpp"
#include "supervisor/core/interface/status.hpp"

namespace fluxpg::report {

// Continues "waits for". It is short, because it also travels in the refusal of a plan.
std::string awaited(const supervisor::DatabaseWait& wait);
// Says why there is no database, and what to do. Empty: the wait is part of a normal start.
std::string why_no_database(const supervisor::DatabaseWait& wait);

std::vector<supervisor::Activity> activities_of(const std::vector<supervisor::Doubt>& doubts);
supervisor::Activity activity_of(const supervisor::EarlierProposer& proposer);
supervisor::Activity activity_of(const verdict::FoundingPlan& plan,
                                 const supervisor::RoundWait& wait);
// The proposer shows this in its `status`.
std::string words(const supervisor::PlanRefusal& refusal);

}  // namespace fluxpg::report
