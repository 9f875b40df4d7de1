// Tells the agent that this primary is about to stop on purpose, and keeps it waiting.
#pragma once

#include "base/descriptor.hpp"
#include "supervisor/daemon/clients/sql_session.hpp"
#include "supervisor/daemon/clients/supervisord.hpp"

namespace fluxpg::daemon {

class PlannedStop {
 public:
  PlannedStop(const Context& context, ProcessControl& control);
  ~PlannedStop() { context_.timers.forget(listener_.get()); }
  PlannedStop(const PlannedStop&) = delete;
  PlannedStop& operator=(const PlannedStop&) = delete;

  // On a primary. Calls `done` when the daemon may stop.
  void before_daemon_stops(const std::function<void()>& done);
  void let_primary_stop();

 private:
  void await_patroni();

  const Context& context_;
  ProcessControl& control_;
  std::function<void()> daemon_waits_;
  Descriptor listener_;
  // Patroni's connection is its request, and the end of that is the answer. So Patroni also goes on
  // if the daemon dies.
  Descriptor patroni_waits_;
  SqlSession checkpoint_{context_};
};

}  // namespace fluxpg::daemon
