// Compares the voters and standbys with what the present nodes and `instances` call for.
#pragma once

#include "simulation/harness/containers/flux_api.hpp"
#include "simulation/harness/containers/observer.hpp"

namespace fluxpg::harness {

// Empty if all voters work, each node that runs or is listed has a running copy, and enough of them
// confirm commits.
std::string missing_roles(const Machines& machines, const Observer& observer, const FluxApi& flux);

}  // namespace fluxpg::harness
