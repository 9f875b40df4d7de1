#include "simulation/program/seeds.hpp"

#include "simulation/faults/scenario_run.hpp"
#include "simulation/program/recorder.hpp"

namespace fluxpg::simulation {

namespace {

Run kept(std::uint64_t seed, const Simulation& simulation, std::vector<Violation> violations) {
  return {seed,
          simulation.trace_hash(),
          to_seconds(simulation.now().time_since_epoch()),
          simulation.events(),
          std::move(violations),
          simulation.counts(),
          simulation.states().reached()};
}

constexpr std::int64_t kMostly = 3;       // minutes; many short runs find more than a few long ones
constexpr std::int64_t kNowAndThen = 25;  // minutes; some rules act only after 10 or 15 minutes
constexpr std::uint64_t kOneOf = 50;
constexpr std::uint64_t kStrictOneOf = 7;
constexpr std::uint64_t kNewAppOneOf = 3;  // the other apps grow old once they have a database
constexpr std::uint64_t kUpgradeOneOf = 11;
constexpr std::uint64_t kLostMajorityOneOf = 13;
constexpr std::uint64_t kBucketOneOf = 5;

Duration faults_last(const Wanted& wanted, std::uint64_t seed) {
  if (wanted.hours_of_faults > 0)
    return Duration(static_cast<std::int64_t>(wanted.hours_of_faults * 3.6e12));
  if (wanted.minutes_of_faults > 0)
    return minutes(wanted.minutes_of_faults);
  return minutes(seed % kOneOf == 0 ? kNowAndThen : kMostly);
}

Chaos chaos_of(const Wanted& wanted, std::uint64_t seed, std::size_t nodes) {
  Chaos chaos;
  chaos.nodes = nodes;
  chaos.only = wanted.faults;
  chaos.faults = faults_last(wanted, seed);
  return chaos;
}

Options options_of(std::uint64_t seed, std::size_t nodes, Tell trace) {
  Options options;
  options.seed = seed;
  options.hosts = nodes;
  options.instances = static_cast<std::uint32_t>(nodes);
  options.trace = std::move(trace);
  return options;
}

}  // namespace

Run run_seed(std::uint64_t seed, const Wanted& wanted, Tell trace, timeline::Timeline* report) {
  Recorder recorder;
  if (wanted.scenario) {
    Options options = options_for(*wanted.scenario, seed);
    options.without_rule = find_patroni_mutant(wanted.mutant);
    options.trace = std::move(trace);
    if (report != nullptr)
      recorder.attach(options);
    Simulation simulation(std::move(options));
    std::vector<Violation> violations = run_scenario(simulation, *wanted.scenario);
    if (report != nullptr)
      *report = recorder.finish(simulation, violations);
    return kept(seed, simulation, std::move(violations));
  }
  Chaos chaos = chaos_of(wanted, seed, wanted.nodes != 0 ? wanted.nodes : 3 + seed % 3);
  // A failover takes two seconds, and an eviction over a minute. Odd seeds have short faults, which
  // end in the middle of a failover.
  if (wanted.replication && seed % 2 == 1)
    chaos.fault_lasts = chaos.between = chaos.last_ones = seconds(8);
  Options options = options_of(seed, chaos.nodes, std::move(trace));
  options.replication = wanted.replication;
  options.list = wanted.list;
  chaos.clients = wanted.clients;
  chaos.upgrade =
      wanted.replication && !wanted.clients && wanted.faults.empty() && seed % kUpgradeOneOf == 0;
  chaos.loses_majority = wanted.replication && wanted.list == "flux" && wanted.faults.empty() &&
                         !chaos.upgrade && seed % kLostMajorityOneOf == 0;
  options.first_database.has_repository = chaos.loses_majority && seed % kBucketOneOf < 2;
  options.rules.best_copy_wait = minutes(6);
  // With the real times, the faults would end before a move.
  if (chaos.clients)
    options.placement = {"", seconds(20), minutes(1)};
  options.strict = seed % kStrictOneOf == 0;
  options.stays_new = seed % kNewAppOneOf == 0;
  options.without_rule = find_patroni_mutant(wanted.mutant);
  if (report != nullptr)
    recorder.attach(options);
  Simulation simulation(std::move(options));
  run_chaos(simulation, chaos);
  if (report != nullptr)
    *report = recorder.finish(simulation, simulation.violations());
  return kept(seed, simulation, simulation.violations());
}

Compared compare_seed(std::uint64_t seed, const Wanted& wanted, const std::string& policy,
                      Tell trace) {
  const Chaos chaos = chaos_of(wanted, seed, wanted.nodes != 0 ? wanted.nodes : 3 + seed % 2 * 2);
  Options options = options_of(seed, chaos.nodes, std::move(trace));
  options.policy = policy;
  Simulation simulation(std::move(options));
  return run_compared(simulation, chaos);
}

std::string describe(const Wanted& wanted) {
  if (wanted.scenario)
    return "scenario " + wanted.scenario->name;
  std::string time = std::to_string(wanted.minutes_of_faults) + " minutes";
  if (wanted.minutes_of_faults == 0) {
    time = std::to_string(kMostly) + " minutes (every " + std::to_string(kOneOf) +
           "th seed: " + std::to_string(kNowAndThen) + ")";
  }
  if (wanted.hours_of_faults > 0) {
    time = std::to_string(wanted.hours_of_faults);
    time = time.substr(0, time.find('.') + 3) + " hours";
  }
  return (wanted.nodes == 0 ? "3 to 5" : std::to_string(wanted.nodes)) + " nodes, " + time +
         " of faults each";
}

}  // namespace fluxpg::simulation
