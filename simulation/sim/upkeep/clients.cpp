// The applications beside the nodes, and what the daemon's probes measure of them. Where their
// routes lead, and where the primary belongs, is up to the real code.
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
  supervisor::TrafficSeen seen;
  if (!node.meter)
    node.meter.emplace(seen_.options().placement.traffic_window());
  if (leads)
    node.meter->take(now, std::to_string(node.run), node.counts);
  if (auto loads = leads ? node.meter->loads(now) : std::nullopt)
    seen.traffic =
        supervisor::Traffic{std::move(*loads), static_cast<std::uint32_t>(node.needed), true};
  sim_.input(host, seen);
}

void Replication::perform(std::size_t host, const supervisor::FindMoveObstacle&) {
  nodes_[host].wanted_to_move_at = sim_.now();
  const char* obstacle =
      sim_.now() < long_transaction_until_ ? "a moment without a long transaction" : "";
  if (nodes_[host].role == Role::kPrimary)
    tell_agent(host, soon(),
               supervisor::MoveObstacleSeen{sim_.now() + seen_.host(host).boot_offset, obstacle});
}

void Replication::tell_of_server(std::size_t host) {
  using supervisor::ServerState;
  constexpr std::array kStates{ServerState::kDown, ServerState::kStandby, ServerState::kPrimary};
  tell_agent(host, Duration::zero(),
             supervisor::ServerSeen{kStates.at(std::to_underlying(nodes_[host].role))});
}

void Replication::perform(std::size_t host, const supervisor::SetRoute& order) {
  nodes_[host].route = order.route;
  if (order.route.mode != supervisor::ClientRoute::Mode::kHold)
    return;
  sim_.count("happened: new transactions were held");
  tell_agent(host, soon(), supervisor::PoolDrained{order.route.hold});
}

void Replication::perform(std::size_t host, const supervisor::EndIdleReaders&) {
  sim_.count("happened: idle readers of a late standby were ended");
  if (nodes_[host].route.reader == seen_.host(host).name)
    sim_.violate("readers-stay", seen_.host(host).name + " ends the readers that it still takes");
}

bool Replication::leads_clients_to_primary(std::size_t host) const {
  const supervisor::ClientRoute& route = nodes_[host].route;
  return primary() && route.mode == supervisor::ClientRoute::Mode::kUse &&
         route.primary == seen_.host(*primary()).name;
}

}  // namespace fluxpg::simulation
