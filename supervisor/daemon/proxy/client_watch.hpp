// Ends the sessions of clients that have vanished, in HAProxy and in PgBouncer.
#pragma once

#include "supervisor/daemon/proxy/haproxy_process.hpp"
#include "supervisor/daemon/proxy/pool_process.hpp"

namespace fluxpg::daemon {

class ClientWatch {
 public:
  ClientWatch(const Context& context, PoolProcess& pool);
  void look(const supervisor::NodeStatus& status);

 private:
  void end_in_haproxy(std::set<std::string> peers);

  const Context& context_;
  PoolProcess& pool_;
  HaproxyProcess::Ask haproxy_;
  Trouble blind_;
  std::uint64_t looks_ = 0;
};

}  // namespace fluxpg::daemon
