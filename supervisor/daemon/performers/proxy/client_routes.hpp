// Makes HAProxy, the pool and the router follow the route, and ends their connections.
#pragma once

#include "supervisor/core/interface/status.hpp"
#include "supervisor/daemon/clients/haproxy_socket.hpp"
#include "supervisor/daemon/os/interventions.hpp"
#include "supervisor/daemon/performers/proxy/pool_process.hpp"
#include "supervisor/daemon/performers/proxy/router_process.hpp"

namespace fluxpg::daemon {

// For database/proxy/route.lua, which answers with the number of the pool's sessions.
std::string route_command(const supervisor::SetRoute& order, const std::string& self);

class ClientRoutes {
 public:
  ClientRoutes(const Context& context, ProcessControl& control, const Self& self,
               Interventions& done);

  void handle(const supervisor::SetRoute& order);
  void handle(const supervisor::RunPool& mode) { pool_mode_ = mode; }
  void handle(const supervisor::EndConnections& order);
  void end_idle_readers();
  // Call it once a second, because each of these programs may have restarted.
  void tick();
  void describe(supervisor::NodeStatus& status) const;

 private:
  void tell_haproxy();
  void drain(const supervisor::SetRoute& told, std::uint64_t open);
  void end_in_haproxy(std::set<std::string> names);

  const Context& context_;
  const Self& self_;
  Interventions& done_;
  AskHaproxy haproxy_ = haproxy_socket(context_);
  SqlSession session_{context_};
  std::optional<PoolProcess> pool_;
  std::optional<RouterProcess> router_;
  supervisor::SetRoute wanted_;
  std::optional<supervisor::RunPool> pool_mode_;
  bool is_telling_ = false;
  bool haproxy_has_run_ = false;  // PgBouncer would complain until then
  std::uint64_t drained_ = 0;     // the last hold
};

}  // namespace fluxpg::daemon
