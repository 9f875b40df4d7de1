// `fluxpg-harness storm`: plays random rounds of overlapping faults on one cluster.
#pragma once

#include "simulation/harness/scenario_run.hpp"

namespace fluxpg::harness {

struct Storm {
  std::uint64_t seed = 1;
  std::size_t rounds = 8;
  std::size_t nodes = 3;
};

// Writes each round that fails into the folder of the reports, or the current one. Returns the exit
// code.
int run_storm(const Storm& storm, RunOptions options);

}  // namespace fluxpg::harness
