// NODES in place of the Flux API. The daemon's own NodeLookup asks a DNS that knows only running
// nodes, like Docker's.
#include "base/search.hpp"
#include "simulation/sim/simulation.hpp"

namespace fluxpg::simulation {

namespace {
constexpr const char* kNameOfAll = "nodes";
}  // namespace

std::vector<std::string> Simulation::entries_of(std::size_t index) const {
  if (!hosts_[index].nodes.empty())
    return hosts_[index].nodes;
  if (options_.list == "one-name")
    return {kNameOfAll};
  std::vector<std::string> names;
  for (std::size_t i = 0; i < options_.instances; ++i)
    names.push_back("node-" + std::to_string(i));
  return names;
}

discovery::Resolved Simulation::resolve(std::size_t asker, const std::string& name) const {
  discovery::Addresses found;
  for (std::size_t i = 0; i < hosts_.size() && now() >= hosts_[asker].dns_down_until; ++i) {
    const Host& host = hosts_[i];
    const bool shown =
        host.there && host.daemon && (i == asker || now() >= hosts_[asker].dns_alone_until);
    if (shown && (name == kNameOfAll || name == host.name))
      found.insert(host.address);
  }
  if (found.empty())
    return unexpected(std::string("does not resolve"));
  return found;
}

bool Simulation::lists(std::size_t backend, std::size_t index) const {
  if (!has_own_list())
    return flux_.lists(backend, hosts_[index].address);
  for (std::size_t asker = 0; asker < hosts_.size(); ++asker) {
    if (!hosts_[asker].daemon)
      continue;
    const std::vector<std::string> entries = entries_of(asker);
    if (contains(entries, hosts_[index].name))
      continue;
    const discovery::Resolved all = resolve(asker, kNameOfAll);
    if (entries.front() != kNameOfAll || (all && !all->contains(hosts_[index].address)))
      return false;
  }
  return true;
}

void Simulation::set_nodes(std::size_t index, std::vector<std::string> entries) {
  if (hosts_[index].nodes == entries)
    return;
  hosts_[index].nodes = std::move(entries);
  if (!hosts_[index].daemon)
    return;
  stop_container(index);
  start_daemon(index);
}

void Simulation::open_lookup(std::size_t index, std::uint64_t life) {
  // The operator follows the advice of `status`, which asks for EXPECTED_NODES unless one name
  // stands for three nodes.
  const std::uint32_t expected =
      options_.list == "one-name" && options_.instances != 3 ? options_.instances : 0;
  auto& lookup = hosts_[index].daemon->lookup;
  lookup = std::make_unique<discovery::NodeLookup>(
      entries_of(index), expected,
      [this, index](const std::string& name, const auto& done) { done(resolve(index, name)); });
  // An input can end the daemon, and the lookup with it.
  const auto later = [this, index, life](auto input) {
    queue_.in(Duration::zero(),
              [this, index, life, input = std::move(input)] { feed(index, life, input); });
  };
  lookup->report_to(
      [later](const discovery::Answer& answer) { later(supervisor::ListingAnswered{answer}); },
      [later](const auto& size) { later(supervisor::InstancesKnown{*size}); });
  look_up(index, life);
}

void Simulation::look_up(std::size_t index, std::uint64_t life) {
  if (!lives(index, life))
    return;
  Daemon& daemon = *hosts_[index].daemon;
  daemon.lookup->set_urgent(daemon.agent.awaits_list());
  if (!daemon_stands_still(index))
    daemon.lookup->tick(clocks(index).boot);
  queue_.in(seconds(1), [this, index, life] { look_up(index, life); });
}

}  // namespace fluxpg::simulation
