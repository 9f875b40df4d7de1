// The commands of fluxpg-sim. Each one returns the exit code.
#pragma once

#include "simulation/program/seeds.hpp"

namespace fluxpg::simulation {

// Reads the scenario file, if one was given. If it returns false, the reason is on stderr.
bool read_scenario(Wanted& wanted);
int run(const Wanted& wanted);      // many seeds
int compare(const Wanted& wanted);  // many seeds, each under every policy
int replay(const Wanted& wanted);   // one seed
int lives(const Wanted& wanted);    // many lives of an app on Flux
int list_faults(const Wanted& wanted);
int list_invariants(const Wanted& wanted);
int list_excuses(const Wanted& wanted);
int list_policies(const Wanted& wanted);
int list_states(const Wanted& wanted);
int list_mutants(const Wanted& wanted);
int list_expectations(const Wanted& wanted);

// One sentence if an option is not valid; otherwise empty.
std::string complaint(const Wanted& wanted);
// {1, 0} if it is not a valid range.
std::pair<std::uint64_t, std::uint64_t> first_and_last(const std::string& seeds);
unsigned jobs(const Wanted& wanted);

}  // namespace fluxpg::simulation
