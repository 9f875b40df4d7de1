// Runs this node's pool, and says what is wrong with it.
#pragma once

#include "supervisor/daemon/proxy/connection_watch.hpp"
#include "supervisor/daemon/proxy/pool_process.hpp"
#include "supervisor/daemon/proxy/pool_server.hpp"
#include "supervisor/daemon/proxy/router_process.hpp"

namespace fluxpg::daemon {

class Pool {
 public:
  explicit Pool(const Surroundings& around)
      : process(around), server(around.context), router(around), around_(around) {}
  void look(const supervisor::NodeStatus& status, const std::vector<RouteNode>& nodes,
            const std::string& primary, bool haproxy_ran);
  void describe(const std::vector<RouteNode>& nodes, supervisor::NodeStatus& status) const;

  PoolProcess process;
  PoolServer server;
  RouterProcess router;

 private:
  const Surroundings& around_;
  ConnectionWatch connections_{around_.context, process};
  std::uint64_t budget_ = 10;       // until max_connections is known
  bool is_beside_primary_ = false;  // where the router would only cost time
};

}  // namespace fluxpg::daemon
