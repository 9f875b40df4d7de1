// Breaks the daemons of a healthy cluster, to check that the harness notices it.
#pragma once

#include "simulation/harness/containers/containers.hpp"
#include "simulation/harness/scenario_run.hpp"

namespace fluxpg::harness {

// Files to mount into every node, as SOURCE:TARGET:ro. Throws a Failure if one is missing.
Words sabotaged_files(Sabotage how);

void sabotage(Sabotage how, const Containers& containers, const Containers::Nodes& nodes);

}  // namespace fluxpg::harness
