// Runs one seed, and returns its result.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "simulation/faults/chaos.hpp"
#include "simulation/life/life.hpp"
#include "simulation/scenario/scenario.hpp"
#include "simulation/sim/simulation.hpp"
#include "simulation/timeline/timeline.hpp"

namespace fluxpg::simulation {

// The options of the command line.
struct Wanted {
  std::string seeds;          // such as 1-400; empty: the default
  std::string scenario_file;  // empty: random faults
  std::optional<scenario::Scenario> scenario;
  std::string mutant;  // a disabled safety rule; empty: none
  std::uint64_t seed = 1;
  std::size_t nodes = 0;               // 0: the seed chooses
  std::int64_t minutes_of_faults = 0;  // 0: the seed chooses
  double hours_of_faults = 0;
  std::vector<std::string> faults;  // only these kinds; empty: all
  bool replication = true;          // see Options::replication
  bool clients = false;             // see Chaos::clients
  std::string list = "flux";        // see Options::list
  std::string policy;               // empty: fluxpg's own, or all for 'compare'
  unsigned jobs = 0;                // 0: one per core
  bool as_json = false;
  LifePlan life;
  bool trace = false;
  std::string report_file;  // HTML page about the run; empty: none
  std::string name;         // entry of a list to show; empty: all
};

struct Run {
  std::uint64_t seed = 0;
  std::uint64_t hash = 0;
  double virtual_seconds = 0;
  std::uint64_t events = 0;
  std::vector<Violation> violations;
  std::map<std::string, std::uint64_t> counts;
  std::map<std::string, std::uint64_t> states;
};

using Tell = std::function<void(const std::string&)>;

// Fills `report`, if given. This does not change the run.
Run run_seed(std::uint64_t seed, const Wanted& wanted, Tell trace,
             timeline::Timeline* report = nullptr);
// Runs one seed under a policy, on a healthy cluster of 3 or 5 nodes.
Compared compare_seed(std::uint64_t seed, const Wanted& wanted, const std::string& policy,
                      Tell trace);

std::string describe(const Wanted& wanted);  // such as "5 nodes, 4 minutes of faults each"

}  // namespace fluxpg::simulation
