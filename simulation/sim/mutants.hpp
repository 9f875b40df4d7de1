// Lists the mutants: fluxpg without one of its safety rules. Their tables and code are in
// tests/mutants.
#pragma once

#include <string_view>
#include <vector>

namespace fluxpg::simulation {

struct Mutant {
  const char* name;
  const char* what;  // what a node does without the rule
};

std::vector<Mutant> mutants();
// Makes this process that mutant, and must come before its first thread. False if there is none of
// this name.
bool enable_mutant(std::string_view name);

}  // namespace fluxpg::simulation
