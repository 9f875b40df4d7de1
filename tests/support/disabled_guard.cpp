// Disables the safety rule that FLUXPG_MUTANT names, in the test programs that link this file.
#include <cstdio>
#include <cstdlib>

#include "simulation/sim/mutants.hpp"

namespace {

[[maybe_unused]] const bool done = [] {
  const char* name = std::getenv("FLUXPG_MUTANT");
  if (name == nullptr) return false;
  const auto guard = fluxpg::simulation::find_mutant(name);
  if (!guard) {
    std::fprintf(stderr, "FLUXPG_MUTANT: '%s' is no mutant\n", name);
    std::_Exit(64);
  }
  fluxpg::disabled_guard = *guard;
  return true;
}();

}  // namespace
