// Tells the agent that this primary is about to stop on purpose, and keeps it waiting.
#pragma once

#include "supervisor/daemon/clients/process_control.hpp"
#include "supervisor/daemon/clients/sql_session.hpp"
#include "supervisor/daemon/performers/proxy/hold_socket.hpp"

namespace fluxpg::daemon {

class PlannedStop {
 public:
  PlannedStop(const Context& context, ProcessControl& control);
  // On a primary. Calls `done` when the daemon may stop.
  void before_daemon_stops(const std::function<void()>& done);
  void let_primary_stop();

 private:
  const Context& context_;
  ProcessControl& control_;
  std::function<void()> daemon_waits_;
  std::optional<HoldSocket> patroni_waits_;
  SqlSession checkpoint_{context_};
};

}  // namespace fluxpg::daemon
