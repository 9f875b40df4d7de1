// A scenario: faults with their times, expectations, and what must never happen. Only data.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/time.hpp"

namespace fluxpg::scenario {

// Nodes as the file names them: "node-0", a name of `let`, "all", or a role such as "remover",
// "leader", "victim" or "primary".
using Names = std::vector<std::string>;

enum class Compare : std::uint8_t {
  kEqual,
  kLess,
  kAtMost,
  kMore,
  kAtLeast
};

// One observation (see observations.hpp) and its expected value. Must be true for all its nodes.
struct Condition {
  std::string name;
  bool negated = false;
  Names nodes;
  Compare compare = Compare::kEqual;
  std::uint64_t number = 0;
  std::string text;
};
using Conditions = std::vector<Condition>;  // all must be true

// A time after the start of the scenario, or after the step with this name.
struct Since {
  std::string step;
  Duration wait{};
};

struct Fault {
  std::string name;
  Names on;
  Names to;                       // peers; empty: all other nodes
  std::optional<Duration> lasts;  // nullopt: until another step ends it
  std::optional<std::size_t> backend;
  std::string with;  // a file, a process or a command
};

struct Step {
  std::string name;  // empty: no other step refers to it
  Since since;
  Conditions when;   // empty: at once
  Duration delay{};  // between `when` and the fault
  Fault fault;
  Duration every{};
  std::size_t times = 1;
  bool optional = false;  // no failure if `when` never becomes true
  int line = 0;
};

struct Expectation {
  Since since;
  Duration within{};
  Conditions that;
  int line = 0;
};

struct Never {
  Since since;
  std::optional<Duration> until;  // since the start of the scenario
  Conditions that;
  int line = 0;
};

// Settings of all nodes in a scenario with `quick: true`.
struct QuickWaits {
  Duration absence_window = seconds(10);
  Duration dead_for_unlisted = seconds(5);
  Duration dead_for_listed = seconds(15);
  Duration replacement_wait = seconds(15);
  Duration best_copy_wait = seconds(60);
};

// What the harness builds the nodes on. The simulator looks only at `backups`.
struct Hosts {
  bool flux = false;  // `hosts: flux`; otherwise containers on one bridge
  Duration round_trip{};
  // Megabytes of each node's own file system; 0: Docker's volumes, or `hdd` on Flux hosts.
  std::uint64_t disk = 0;
  std::uint64_t database = 0;  // megabytes of pgbench's tables at the start
  std::size_t processor = 0;  // percent of a core for each node; 0: no limit, or that of Flux hosts
  bool backups = false;       // into a folder that all nodes share
  bool operator==(const Hosts&) const = default;
};

struct Scenario {
  std::string file;
  std::string name;  // name of the file without folder and suffix
  bool in_simulator = false;
  bool in_containers = false;
  std::size_t nodes = 3;   // that run at the start
  std::size_t spares = 0;  // machines that do not run at the start
  std::size_t instances = 3;
  std::size_t backends = 3;
  std::string list = "flux";  // or NODES: "names" has one for each node, "one-name" one for all
  std::uint64_t seeds = 5;
  // True: starts with a cluster that has been healthy for two minutes; false: nothing runs yet.
  bool founded = true;
  bool quick = false;  // uses QuickWaits, so that an eviction takes 20 s instead of 80 s
  // Simulates commits and elections, as every scenario for containers does.
  bool replication = false;
  bool strict = false;  // SYNCHRONOUS=strict
  bool may_lose =
      false;  // the harness accepts missing rows after the time that the cluster announces
  Hosts hosts;
  Names variables;                // NAME=VALUE, for every container
  Duration settled = seconds(5);  // how long containers are healthy before each round
  Duration lasts{};
  Names shadow;
  std::map<std::string, std::string> addresses;
  // Name and role, assigned in this order at the start.
  std::vector<std::pair<std::string, std::string>> let;
  std::vector<Step> steps;
  std::vector<Expectation> expectations;
  std::vector<Never> nevers;
  Names kills;  // mutants that this scenario must detect
  // Invariants that the scenario breaks on purpose, for example through an operator.
  Names tolerates;
};

}  // namespace fluxpg::scenario
