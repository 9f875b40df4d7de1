// Breaks the daemon or the harness in several ways, and checks that each one is reported.
#pragma once

#include "simulation/harness/scenario_run.hpp"

namespace fluxpg::harness {

// Plays the set-ups whose description contains `only`. Returns the exit code: 0 if all of them were
// reported.
int run_selftest(const RunOptions& options, const std::string& only);

}  // namespace fluxpg::harness
