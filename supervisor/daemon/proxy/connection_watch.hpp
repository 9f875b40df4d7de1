// Ends the dead connections of HAProxy and PgBouncer: those of clients, and those to other nodes.
#pragma once

#include "supervisor/daemon/proxy/haproxy_process.hpp"
#include "supervisor/daemon/proxy/pool_process.hpp"

namespace fluxpg::daemon {

class ConnectionWatch {
 public:
  ConnectionWatch(const Context& context, PoolProcess& pool);
  void look(const supervisor::NodeStatus& status);

 private:
  void end_in_haproxy(std::set<std::string> names);

  const Context& context_;
  PoolProcess& pool_;
  HaproxyProcess::Ask haproxy_;
  uid_t haproxy_user_;
  uid_t pool_user_;
  Trouble blind_;
  std::uint64_t looks_ = 0;
};

}  // namespace fluxpg::daemon
