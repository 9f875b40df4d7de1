// Every kind of fault in the simulator. The seed chooses kind and time.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "simulation/sim/simulation.hpp"

namespace fluxpg::simulation {

struct FaultKind {
  const char* name;
  const char* what;
  // Injects the fault at `host`, which runs. The fault must end by itself within `lasts`.
  void (*inject)(Simulation& simulation, std::size_t host, Duration lasts);
};

// All kinds of fault.
const std::vector<FaultKind>& fault_kinds();
const FaultKind* find_fault(const std::string& name);

// Injects one fault, and adds it to the trace and the counters.
void inject_fault(Simulation& simulation, const FaultKind& kind, std::size_t host, Duration lasts);
// Injects one random fault out of `only` (empty: all) that is not in `without`. It ends within
// `lasts`.
void inject_random_fault(Simulation& simulation, std::size_t hosts, Duration lasts,
                         const std::vector<std::string>& only,
                         const std::vector<std::string>& without);
// Ends all faults. Lost hosts stay lost.
void end_all_faults(Simulation& simulation);

}  // namespace fluxpg::simulation
