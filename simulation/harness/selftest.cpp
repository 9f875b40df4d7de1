#include "simulation/harness/selftest.hpp"

#include <algorithm>
#include <iostream>

#include "base/check.hpp"
#include "simulation/harness/containers/failure.hpp"
#include "simulation/harness/containers/sandbox.hpp"
#include "simulation/scenario/parse.hpp"

namespace fluxpg::harness {

namespace {

struct BrokenSetUp {
  const char* what;
  Sabotage sabotage;
  const char* scenario;
  const char* complaint;  // part of the violation that must be reported
};

constexpr const char* kDeadVoter = R"(
runs: real
quick: true
lasts: 70s
let: {dead: other}
faults:
  - {name: gone, at: 5s, fault: host-vanishes, on: dead}
  - {after: gone, fault: row-removed, on: dead}
expect:
  - {after: gone, within: 60s, that: {evicted: dead}}
)";

constexpr const char* kRowMissing = R"(
runs: real
quick: true
lasts: 20s
let: {unlisted: other}
faults:
  - {at: 2s, fault: row-removed, on: unlisted, for: 10s}
never:
  - that: {removals: "> 0"}
)";

constexpr const char* kCutOff = R"(
runs: real
lasts: 30s
faults:
  - {at: 2s, fault: host-cut-off, on: node-0, for: 10s}
never:
  - that: {removals: "> 0"}
)";

constexpr const char* kFrozenDisk = R"(
runs: real
nodes: 1
variables: EXPECTED_NODES=1
disk: 2GB
lasts: 32s
faults:
  - {at: 1s, fault: disk-hangs, on: all, for: 30s}
never:
  - that: {removals: "> 0"}
)";

// With equal delays, both standbys would have a commit before it is acknowledged.
constexpr const char* kLateStandby = R"(
runs: real
variables: [LOCAL_READS=on]
let: {late: other}
lasts: 25s
faults:
  - {at: 3s, fault: bad-links, on: late, for: 20s}
never:
  - that: {removals: "> 0"}
)";

constexpr BrokenSetUp kSetUps[] = {
    {"fluxpgd always says HEALTHY", Sabotage::kDaemonSaysHealthy, kFrozenDisk, "said HEALTHY"},
    {"fluxpgd is replaced by `sleep`", Sabotage::kDaemonSleeps, kDeadVoter, "evicted dead"},
    {"fluxpgd evicts after one answer of the API", Sabotage::kDaemonEvictsAtOnce, kRowMissing,
     "removals"},
    {"cuts do nothing", Sabotage::kCutsDoNothing, kCutOff, "has no effect"},
    {"the router ignores the leases", Sabotage::kNoLeases, kLateStandby,
     "the standby lacked a row"},
};

bool noticed(const BrokenSetUp& set_up, RunOptions options) {
  const auto scenario = scenario::parse(set_up.scenario, "selftest.yaml");
  CHECK(scenario);
  options.sabotage = set_up.sabotage;
  const Result result = run_scenario(*scenario, options);
  if (result.cross_reads)
    std::cout << to_text(*result.cross_reads) << std::endl;
  for (const std::string& violation : result.violations) {
    if (violation.find(set_up.complaint) != std::string::npos)
      return true;
  }
  return false;
}

}  // namespace

int run_selftest(const RunOptions& options, const std::string& only) {
  const auto chosen = [&only](const BrokenSetUp& set_up) {
    return std::string(set_up.what).find(only) != std::string::npos;
  };
  if (std::ranges::none_of(kSetUps, chosen))
    throw Failure{kExitUsage, "no set-up's description contains '" + only + "'"};
  check_machine(options.image, 3);
  remove_leftovers();
  bool all = true;
  for (const BrokenSetUp& set_up : kSetUps) {
    if (!chosen(set_up))
      continue;
    std::cout << "== " << set_up.what << std::endl;
    const bool seen = noticed(set_up, options);
    std::cout << (seen ? "noticed: " : "NOT NOTICED: ") << set_up.what << std::endl;
    all = all && seen;
  }
  return all ? 0 : kExitViolation;
}

}  // namespace fluxpg::harness
