#include "supervisor/core/postgres/routing/pool.hpp"

#include <format>

#include "supervisor/core/record/patroni_config.hpp"

namespace fluxpg::supervisor {

namespace {
// superuser_reserved_connections, and the sessions of Patroni and fluxpgd.
constexpr std::uint64_t kLeastReserve = 18;
// sessions. With fewer, one pinned client and a few slow statements stop a node's clients.
constexpr std::uint64_t kUsablePool = 6;
constexpr int kMostMisses = 4;
constexpr const char* kRouterFails =
    "The router of local reads does not answer, so all reads go to the primary. `fluxpgctl logs "
    "router` may say why.";
}  // namespace

std::uint64_t pool_budget(std::uint64_t max_connections, std::uint64_t nodes) {
  const std::uint64_t reserve =
      std::min(max_connections, std::max(max_connections / 5, kLeastReserve));
  return std::clamp<std::uint64_t>((max_connections - reserve) / std::max<std::uint64_t>(nodes, 1),
                                   1, 2000);
}

std::vector<Problem> settings_too_low(const health::Sample& server, std::uint64_t nodes) {
  std::vector<Problem> found;
  if (server.max_connections == 0 || nodes < 2)
    return found;
  const auto check = [&](const std::string& name, std::uint64_t value, std::uint64_t needed,
                         const std::string& harm) {
    if (value >= needed)
      return;
    const std::string lack =
        std::format("{} is {}, but {} nodes need at least ", name, value, nodes);
    found.push_back({"setting-too-low", "", lack + std::to_string(needed) + ". " + harm,
                     Severity::kWarning, name});
  };
  check("max_replication_slots", server.max_replication_slots, record::replication_needed(nodes),
        "A new node may fail to clone");
  check("max_wal_senders", server.max_wal_senders, record::replication_needed(nodes),
        "A new node may fail to clone");
  const std::uint64_t pooled = kUsablePool * nodes;
  check("max_connections", server.max_connections, pooled + std::max(pooled / 4, kLeastReserve),
        "The sessions of each node's pool are limited to " +
            std::to_string(pool_budget(server.max_connections, nodes)));
  return found;
}

std::vector<TcpConnection> dead_connections(const std::vector<TcpConnection>& connections,
                                            const std::set<std::string>& nodes) {
  // The kernel asks a peer that does not read ever more rarely. But a live node always talks on
  // other connections.
  std::set<std::string> silent_nodes = nodes;
  for (const TcpConnection& each : connections) {
    if (each.silence.heard_ago < kLongestTcpSilence)
      silent_nodes.erase(each.peer.address);
  }
  std::vector<TcpConnection> dead;
  for (const TcpConnection& each : connections) {
    if (each.owner == TcpConnection::Owner::kOther)
      continue;
    if (has_stopped_answering(each.silence) || silent_nodes.contains(each.peer.address))
      dead.push_back(each);
  }
  return dead;
}

bool Pool::router_fails() const {
  return misses_ >= 2 * kMostMisses;
}

// A router that hangs is killed, because its sessions would hang with it.
void Pool::take(const RouterSeen& seen, Effects& out) {
  if (seen.answers) {
    if (router_fails())
      out.info("The router of local reads works again.");
    router_has_answered_ = true;
    misses_ = 0;
    reads_ = seen.reads;
    return;
  }
  ++misses_;
  if (misses_ % kMostMisses != 0)
    return;
  out.push(KillRouter{});
  // A transaction that has ended with the router must not hold up the primary's move for ever.
  reads_ = seen.reads;
  if (misses_ == 2 * kMostMisses)
    out.warn(kRouterFails);
}

void Pool::take(const ConnectionsSeen& seen, Effects& out) const {
  std::set<std::string> others;
  for (const NodeView& node : view_->all_nodes()) {
    if (node.id != view_->self())
      others.insert(node.endpoint.address);
  }
  std::vector<TcpConnection> dead = dead_connections(seen.connections, others);
  if (dead.empty())
    return;
  out.info(std::format("Ending connections whose other end has stopped answering: {}, such as {}.",
                       dead.size(), to_text(dead.front().peer)));
  out.push(EndConnections{std::move(dead)});
}

void Pool::follow(const ServerSeen& server, Effects& out) {
  if (config_->has_pool && server.version != version_)
    out.push(KeepPoolRole{server.version});
  version_ = server.version;
}

void Pool::tick(const ClientRoute& route, Effects& out) {
  if (!config_->has_pool)
    return;
  const auto reports = view_->parts<RouteReport>(kReportIsKeptFor);
  const auto primary =
      std::ranges::find(reports, route.primary, [](const auto& each) { return each.second->name; });
  const RouteReport* server =
      primary == reports.end() ? view_->part_of<RouteReport>(view_->self()) : primary->second;
  const auto live = std::ranges::count_if(view_->nodes(), &NodeView::lives);
  const auto voters = std::ranges::count(view_->nodes(), EtcdRole::kVoter, &NodeView::role);
  if (server != nullptr && server->max_connections != 0)
    sessions_ =
        pool_budget(server->max_connections, static_cast<std::uint64_t>(std::max(live, voters)));
  if (!route.primary.empty())
    is_beside_primary_ = route.primary == config_->name;
  // The pool must not start with the wrong way.
  if (config_->local_reads && !router_has_answered_ && !router_fails())
    return;
  const RunPool mode{sessions_, router_has_answered_ && !router_fails() && !is_beside_primary_};
  if (mode_ != mode)
    out.push(mode);
  mode_ = mode;
}

void Pool::describe(const health::Sample& server, NodeStatus& status) const {
  if (!config_->has_pool)
    return;
  if (router_fails())
    status.add({"pool-fails", "router", kRouterFails});
  for (Problem& warning : settings_too_low(server, status.instances))
    status.add(std::move(warning));
  for (const auto& [node, report] : view_->parts<RouteReport>()) {
    if (report->pinned == 0)
      continue;
    status.warn(
        "pool-pinned", report->name,
        std::format("the pool of {} refuses further advisory locks, temporary tables, held cursors "
                    "and LISTEN, because {} of its clients already need a session of their own",
                    report->name, report->pinned));
  }
}

}  // namespace fluxpg::supervisor
