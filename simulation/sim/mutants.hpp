// Names each safety rule by what happens without it. `fluxpg-sim --mutant` can disable one.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/guard.hpp"

namespace fluxpg::simulation {

struct Mutant {
  const char* name;
  Guard guard;
  const char* what;  // what a node does without the rule
};

const std::vector<Mutant>& mutants();
std::optional<Guard> find_mutant(const std::string& name);

}  // namespace fluxpg::simulation
