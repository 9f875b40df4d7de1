#include "supervisor/daemon/proxy/pool.hpp"

namespace fluxpg::daemon {

void Pool::look(const supervisor::NodeStatus& status, const std::vector<RouteNode>& nodes,
                const std::string& primary, bool haproxy_ran) {
  const auto leader = std::ranges::find_if(
      nodes, [&primary](const RouteNode& node) { return node.report.name == primary; });
  const std::uint64_t sessions =
      leader == nodes.end() ? around_.server.max_connections() : leader->report.max_connections;
  const std::size_t count = std::max(status.nodes.size(), status.voters);
  if (sessions != 0)
    budget_ = pool_budget(sessions, count);
  server.look(around_.server.version());
  router.look();
  if (!primary.empty())
    is_beside_primary_ = primary == around_.self.name;
  if (haproxy_ran && router.is_decided())
    process.look({budget_, router.is_used() && !is_beside_primary_});
  connections_.look(status);
}

void Pool::describe(const std::vector<RouteNode>& nodes, supervisor::NodeStatus& status) const {
  status.add({"pool-fails", status.self_name, process.trouble()});
  status.add({"pool-fails", "router", router.trouble()});
  status.add({"pool-fails", "", server.trouble()});
  for (supervisor::Problem& warning : settings_too_low(around_.server.sample(), status.instances))
    status.add(std::move(warning));
  for (const RouteNode& node : nodes) {
    if (!node.current || node.report.pinned == 0)
      continue;
    status.warn(
        "pool-pinned", node.report.name,
        "the pool of " + node.report.name +
            " refuses further advisory locks, temporary tables, held cursors and LISTEN, because " +
            std::to_string(node.report.pinned) +
            " of its clients already need a session of their own");
  }
}

}  // namespace fluxpg::daemon
