// The applications beside the nodes, and what the daemon's service measures of them. Where the
// primary belongs is up to the real code.
#include "simulation/sim/replication.hpp"

namespace fluxpg::simulation {

namespace {
constexpr std::uint64_t kMostTripsOfASecond = 100;
constexpr std::uint64_t kTripsOfACommit = 10;
}  // namespace

void Replication::run_clients(std::size_t host, Duration lasts) {
  nodes_[host].clients_work_until = sim_.now() + lasts;
  has_clients_ = true;
}

// Once a second. A run without clients leaves this out, because it would only cost time.
void Replication::measure_clients(std::size_t host) {
  if (!has_clients_)
    return;
  Node& node = nodes_[host];
  const Host& machine = seen_.host(host);
  const TimePoint now = sim_.now() + machine.boot_offset;
  const bool leads = node.role == Role::kPrimary;
  if (leads && node.awaits_calm)
    sim_.input(host, supervisor::SessionsSeen{now, sim_.now() < long_transaction_until_
                                                       ? "a moment without a long transaction"
                                                       : ""});
  if (std::exchange(node.counted_run, node.run) != node.run)
    node.counts.clear();
  for (std::size_t i = 0; i < nodes_.size() && leads; ++i) {
    if (sim_.now() >= nodes_[i].clients_work_until || !connects(i, host, Service::kPatroni))
      continue;
    auto& count = node.counts[i];
    count.node = seen_.host(i).name;
    count.trips += sim_.random().below(kMostTripsOfASecond);
    count.commits = count.trips / kTripsOfACommit;
  }
  if (ticks_ % 12 >= 4 || !machine.daemon)
    return;
  const supervisor::NodeStatus status = sim_.snapshot(host);
  node.awaits_calm = status.awaits_calm;
  supervisor::PlacementHeard heard{machine.signing->id(), now, {status.own_round_trips()}};
  if (!node.meter)
    node.meter.emplace(seen_.options().placement.traffic_window());
  if (leads)
    node.meter->take(now, std::to_string(node.run), node.counts);
  if (auto loads = leads ? node.meter->loads(now) : std::nullopt)
    heard.report.traffic = {std::move(*loads), static_cast<std::uint32_t>(node.needed), true};
  tell_others(host, heard, Service::kGossip);
  sim_.input(host, heard);
}

}  // namespace fluxpg::simulation
