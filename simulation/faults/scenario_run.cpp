#include "simulation/faults/scenario_run.hpp"

#include <algorithm>

#include "simulation/faults/scenario_world.hpp"
#include "simulation/scenario/scenario_runner.hpp"

namespace fluxpg::simulation {

namespace {

constexpr Duration kStep = milliseconds(1);  // faults are exact to this time

std::size_t index_of(const std::string& node) {
  return static_cast<std::size_t>(*number_from_decimal(node.substr(node.find('-') + 1)));
}

void set_up(Simulation& sim, const scenario::Scenario& scenario) {
  for (const auto& [node, address] : scenario.addresses)
    sim.host(index_of(node)).address = address;
  for (const std::string& node : scenario.shadow) {
    for (std::size_t i = 0; i < scenario.nodes; ++i) {
      if (node == "all" || i == index_of(node))
        sim.host(i).shadow = true;
    }
  }
}

// Waits until the cluster has been healthy long enough for every rule to apply.
bool found(Simulation& sim, const scenario::Scenario& scenario) {
  for (std::size_t i = 0; i < scenario.nodes; ++i)
    sim.start(i);
  const std::size_t seats = std::min(
      {scenario.nodes, scenario.instances, std::size_t{sim.options().rules.target_voters}});
  const std::size_t wanted = seats % 2 == 0 ? seats - 1 : seats;
  const auto is_well = [&sim, &scenario, wanted] {
    if (sim.voters() != wanted)
      return false;
    for (std::size_t i = 0; i < scenario.nodes; ++i) {
      if (sim.is_member(i) && !sim.works(i))
        return false;
    }
    return true;
  };
  if (!sim.run_until(is_well, minutes(5)))
    return false;
  sim.run_for(minutes(2));
  return is_well();
}

}  // namespace

Options options_for(const scenario::Scenario& scenario, std::uint64_t seed) {
  Options options;
  options.seed = seed;
  options.hosts = scenario.nodes + scenario.spares;
  options.instances = static_cast<std::uint32_t>(scenario.instances);
  options.backends = scenario.backends;
  options.list = scenario.list;
  options.strict = scenario.strict;
  options.first_database.has_repository = scenario.hosts.backups;
  if (scenario.in_containers || scenario.replication) {  // like the real nodes
    options.replication = true;
  }
  if (scenario.quick) {
    const scenario::QuickWaits waits;
    options.listing.absence_window = waits.absence_window;
    options.rules.dead_for_unlisted = waits.dead_for_unlisted;
    options.rules.dead_for_listed = waits.dead_for_listed;
    options.rules.replacement_wait = waits.replacement_wait;
    options.rules.best_copy_wait = waits.best_copy_wait;
  }
  return options;
}

std::vector<Violation> run_scenario(Simulation& sim, const scenario::Scenario& scenario) {
  sim.begin_fault_random(sim.options().seed);
  set_up(sim, scenario);
  if (scenario.founded && !found(sim, scenario)) {
    sim.violate("expectation", scenario.file + ":1: no healthy cluster before the scenario begins");
    return sim.violations();
  }
  sim.trace(sim.hosts(), "the scenario begins");
  ScenarioWorld world(sim);
  scenario::ScenarioRunner play(scenario, world);
  std::size_t told = 0;
  const auto tell = [&] {
    for (; told < play.failures().size(); ++told)
      sim.violate("expectation", play.failures()[told].what);
  };
  while (!play.over()) {
    const std::uint64_t events = sim.events();
    sim.run_for(kStep);
    if (sim.events() == events && !play.over())
      continue;
    world.observe();
    play.advance();
    tell();
  }
  play.finish();
  tell();
  std::vector<Violation> violations = sim.violations();
  std::erase_if(violations, [&scenario](const Violation& violation) {
    return std::count(scenario.tolerates.begin(), scenario.tolerates.end(), violation.invariant) >
           0;
  });
  if (violations.size() < sim.violations().size())
    sim.excuse("tolerated");
  return violations;
}

}  // namespace fluxpg::simulation
