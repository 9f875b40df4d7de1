#include "base/search.hpp"
#include "simulation/sim/mutants.hpp"

int enabled_mutant = -1;  // each switch in the copies of mutate.py compares its number with this one

namespace fluxpg::simulation {

namespace {

struct NumberedMutant {
  int number;
  const char* name;
  const char* what;
};

const std::vector<NumberedMutant>& numbered_mutants() {
  static const std::vector<NumberedMutant> kAll = {
#include <list.inc>
  };
  return kAll;
}

}  // namespace

std::vector<Mutant> mutants() {
  std::vector<Mutant> all;
  for (const NumberedMutant& mutant : numbered_mutants()) all.push_back({mutant.name, mutant.what});
  return all;
}

bool enable_mutant(std::string_view name) {
  const NumberedMutant* found = find_where(numbered_mutants(), [name](const NumberedMutant& mutant) { return mutant.name == name; });
  if (found != nullptr) enabled_mutant = found->number;
  return found != nullptr;
}

}  // namespace fluxpg::simulation
