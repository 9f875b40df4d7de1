// Runs scenarios on real containers, and checks the results.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "simulation/harness/result.hpp"
#include "simulation/scenario/scenario.hpp"

namespace fluxpg::harness {

// A mistake that is made on purpose, to check that the harness notices it.
enum class Sabotage : std::uint8_t {
  kNone,
  kDaemonSleeps,
  kDaemonEvictsAtOnce,
  kCutsDoNothing,
  kDaemonSaysHealthy,
  kNoLeases
};

// Among the variables of the nodes, it also starts the clients that read what other nodes have
// written.
constexpr const char* kLocalReads = "LOCAL_READS=on";

struct RunOptions {
  std::string image = "fluxpg:latest";
  std::vector<std::string> environment;  // NAME=VALUE, for every node
  bool keep = false;
  bool brief = false;                // a scenario ends as soon as its expectations are met
  bool until_decided = false;        // a scenario ends when nothing is left to play or to expect
  std::size_t patience_seconds = 0;  // added to the `within` of each expectation
  std::string report;                // folder for one HTML page per run; empty: none
  // All rounds share a cluster, clients also use the pool, and every node must have every row.
  bool storm = false;
  Sabotage sabotage = Sabotage::kNone;
  std::function<void(const std::string&)> tell;  // called with each line of progress
};

// Reads a scenario that can run in containers. Throws a Failure with exit code 64 and the reason.
scenario::Scenario load_scenario(const std::string& file);

// Plays the whole file on a new cluster.
Result run_scenario(const scenario::Scenario& scenario, const RunOptions& options);

// Plays many rounds on the same cluster, while the clients keep writing. After each round it ends
// all faults and waits until the cluster is healthy.
class Rounds {
 public:
  // `whole`: each scenario is played to its end. Otherwise a round ends as soon as its expectations
  // are met.
  Rounds(const RunOptions& options, bool whole);
  ~Rounds();
  // Starts a new cluster for the first round, after a failed one, and if the scenario needs other
  // nodes or settings. A scenario that may replace nodes always gets a cluster of its own.
  Result play(const scenario::Scenario& scenario);
  // True if the file says `never: {removals: "> 0"}`, starts with a cluster, and keeps its nodes
  // and `instances`.
  static bool can_share(const scenario::Scenario& scenario);

 private:
  const RunOptions& options_;
  const bool whole_;
  std::size_t round_ = 0;
  std::unique_ptr<class Stage> stage_;
};

}  // namespace fluxpg::harness
