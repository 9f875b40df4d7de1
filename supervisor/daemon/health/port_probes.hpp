// Logs in at this node's ports for applications, through to a server. That writes no WAL.
#pragma once

#include <deque>
#include <optional>

#include "supervisor/core/postgres/health/ports.hpp"
#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/postgres/sql_session.hpp"

namespace fluxpg::daemon::health {

using supervisor::health::PortCheck;
using supervisor::health::Report;

class PortProbes {
 public:
  explicit PortProbes(const Surroundings& around);
  // Call it once a second.
  void look(const supervisor::NodeStatus& status);
  void fill(Report& report) const;
  // Until each port has served once, the node is not known to be healthy.
  void describe(supervisor::NodeStatus& status) const;

 private:
  struct Port {
    Port(std::uint16_t its_number, bool for_writes) : number(its_number), check(for_writes) {}
    std::uint16_t number;
    PortCheck check;
    std::optional<SqlSession> session;
    bool as_superuser = false;
  };
  TimePoint now() const { return around_.context.now().boot; }
  void log_in(Port& port);

  const Surroundings& around_;
  std::deque<Port> ports_;
};

}  // namespace fluxpg::daemon::health
