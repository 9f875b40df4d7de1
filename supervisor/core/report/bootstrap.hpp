// The sentences about a bootstrap.
#pragma once

#include <string>
#include <vector>

#include "supervisor/core/interface/reasons/bootstrap.hpp"
#include "supervisor/core/interface/status.hpp"

namespace fluxpg::report {

std::vector<supervisor::Activity> activities_of(const std::vector<supervisor::Doubt>& doubts);
supervisor::Activity activity_of(const supervisor::EarlierProposer& proposer);
supervisor::Activity activity_of(const verdict::FoundingPlan& plan,
                                 const supervisor::RoundWait& wait);
// The proposer shows this in its `status`.
std::string words(const supervisor::PlanRefusal& refusal);

}  // namespace fluxpg::report
