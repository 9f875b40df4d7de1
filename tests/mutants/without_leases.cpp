// Makes a router that asks for one lease, and goes on reading after its end. The harness must notice the old reads.
#include "simulation/sim/mutants.hpp"

namespace {

[[maybe_unused]] const bool kIsMutant = fluxpg::simulation::enable_mutant("reads-without-lease");

}  // namespace
