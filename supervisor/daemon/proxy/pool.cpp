#include "supervisor/daemon/proxy/pool.hpp"

#include "supervisor/daemon/proxy/older_pools.hpp"

namespace fluxpg::runtime {

void Pool::look(const supervisor::NodeStatus& status, const std::vector<RouteNode>& nodes, const std::string& primary, bool haproxy_ran) {
  constexpr Duration kAllHaveReported = seconds(5);  // after the start of the daemon
  const auto leader = std::ranges::find_if(nodes, [&primary](const RouteNode& node) { return node.report.name == primary; });
  const std::uint64_t sessions = leader == nodes.end() ? around_.server.max_connections() : leader->report.max_connections;
  const std::size_t count = std::max(status.nodes.size(), status.voters);
  if (sessions != 0) budget_ = pool_budget(sessions, count);
  server.look(around_.server.version());
  // A client that keeps its session would be ended by an older primary, so the pool starts once the versions are known.
  knows_versions_ |= around_.context.now().boot - started_at_ > kAllHaveReported || (status.voters != 0 && nodes.size() >= count);
  router.look();
  if (haproxy_ran && knows_versions_ && router.is_decided())
    process.look({budget_, may_keep_sessions(process.keeps_sessions(), nodes, current_report(nodes, primary)), router.is_used()});
  clients_.look(status);
}

void Pool::describe(const std::vector<RouteNode>& nodes, supervisor::NodeStatus& status) const {
  status.add({"pool-fails", status.self_name, process.trouble()});
  status.add({"pool-fails", "router", router.trouble()});
  status.add({"pool-fails", "", server.trouble()});
  for (const RouteNode& node : nodes) {
    if (!node.current || node.report.pinned == 0) continue;
    status.warn("pool-pinned", node.report.name,
                "the pool of " + node.report.name + " refuses further advisory locks, temporary tables, held cursors and LISTEN, because " +
                    std::to_string(node.report.pinned) + " of its clients already need a session of their own");
  }
}

}  // namespace fluxpg::runtime
