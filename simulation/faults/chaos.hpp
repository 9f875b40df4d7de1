// One random run: bootstrap, faults, and a check that the cluster becomes healthy again.
#pragma once

#include "simulation/sim/simulation.hpp"

namespace fluxpg::simulation {

struct Chaos {
  std::size_t nodes = 3;
  Duration faults = minutes(8);         // how long faults are injected
  Duration fault_lasts = seconds(150);  // maximum duration of one fault
  Duration between = seconds(15);       // average time between two faults
  // Time from the last new fault to the end of all faults. It is enough for an absence window and a
  // ballot.
  Duration last_ones = seconds(75);
  // Time to become healthy again. Enough to evict a dead voter that is still listed.
  Duration settle = minutes(40);
  std::vector<std::string> only;     // kinds of fault to use; empty: all
  std::vector<std::string> without;  // kinds of fault to leave out
  // The hosts are far apart, and the clients change hosts until the faults end.
  bool clients = false;
  // Flux takes most voters away for so long that the others go on by themselves.
  bool loses_majority = false;
  bool upgrade = false;  // all nodes ask for the next major, and later a mistake fills their disks
};

// Runs everything. If the cluster does not become healthy, that is a violation of "liveness".
void run_chaos(Simulation& simulation, const Chaos& chaos);

// Bootstraps a healthy cluster for policies that cannot bootstrap themselves. Takes ten seconds.
void found_by_hand(Simulation& simulation, std::size_t nodes);

struct Compared {
  Duration time{};  // duration of the faults
  Scores scores;    // for this duration
  std::uint64_t second_clusters = 0;
  bool came_back = false;  // the first cluster can commit again, long after all faults ended
};

// Gives every policy the same faults at the same times, on a healthy cluster.
// Leaves out address changes, because the other policies name members by address. Also leaves out
// faults that need an operator, because only fluxpg obeys one.
Compared run_compared(Simulation& simulation, Chaos chaos);

}  // namespace fluxpg::simulation
