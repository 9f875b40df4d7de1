// What Flux does to simulated hosts: it installs the app on new machines, deletes it, and changes
// the number of instances.
#include <algorithm>

#include "simulation/sim/simulation.hpp"
#include "supervisor/core/record/patroni_cluster.hpp"

namespace fluxpg::simulation {

void Simulation::rent(std::size_t index, std::size_t number) {
  constexpr std::size_t kPerNetwork = 250;
  Host& machine = host(index);
  CHECK(!machine.daemon && machine.system_id.empty());
  machine.name = "node-" + std::to_string(number);
  machine.address = "198.19." + std::to_string(number / kPerNetwork) + "." +
                    std::to_string(1 + number % kPerNetwork);
  machine.is_twin = false;
  machine.was_surplus = machine.was_unreachable = false;
  machine.is_offline = machine.lacks_api = false;
  reconnect(index);
  for (const Service service : kServices)
    network_.open(index, service);
}

void Simulation::uninstall(std::size_t index) {
  stop_container(index);
  lose_disk(index);
  host(index).there = false;
}

void Simulation::start_twin(std::size_t index, std::size_t original) {
  Host& twin = host(index);
  twin.is_twin = true;
  twin.name = hosts_[original].name;
  twin.address = hosts_[original].address;
  for (const Service service : kServices)
    network_.close(index, service);
  start_unlisted(index);
}

void Simulation::set_instances(std::uint32_t instances) {
  former_instances_[options_.instances] = now();
  options_.instances = instances;
}

std::pair<std::uint32_t, std::uint32_t> Simulation::recent_instances() const {
  constexpr Duration kLearnedWithin = minutes(5);
  std::uint32_t fewest = options_.instances;
  std::uint32_t most = options_.instances;
  for (const auto& [instances, until] : former_instances_) {
    if (now() - until > kLearnedWithin)
      continue;
    fewest = std::min(fewest, instances);
    most = std::max(most, instances);
  }
  return {fewest, std::max(most, flux_.most_instances_claimed())};
}

bool Simulation::has_forgotten(std::size_t index) const {
  if (cluster() == nullptr)
    return false;
  const Host& gone = hosts_[index];
  for (const auto& [key, entry] : cluster()->keys) {
    const bool is_of_node = key.starts_with(record::nodes_prefix(kApp)) ||
                            key.starts_with(record::promises_prefix(kApp));
    const bool is_named = entry.value.find('"' + gone.name + '"') != std::string::npos;
    if (key.ends_with("/" + gone.name) || (is_of_node && is_named))
      return false;
  }
  const auto names_it = [&gone](const supervisor::Host& line) {
    return line.name == gone.name || line.address == gone.address;
  };
  return std::ranges::none_of(hosts_, [&](const Host& other) {
    return other.daemon && std::ranges::any_of(other.hosts_file, names_it);
  });
}

}  // namespace fluxpg::simulation
