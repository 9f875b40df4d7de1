// Makes a test program the mutant that FLUXPG_MUTANT names.
#include <cstdio>
#include <cstdlib>

#include "simulation/sim/mutants.hpp"

namespace {

[[maybe_unused]] const bool kIsMutant = [] {
  const char* name = std::getenv("FLUXPG_MUTANT");
  if (name != nullptr && !fluxpg::simulation::enable_mutant(name)) {
    std::fprintf(stderr, "FLUXPG_MUTANT: '%s' is no mutant\n", name);
    std::_Exit(64);
  }
  return name != nullptr;
}();

}  // namespace
