// Logs in at this node's ports for applications, through to a server. That writes no WAL.
#pragma once

#include <deque>
#include <optional>

#include "supervisor/core/postgres/health/ports.hpp"
#include "supervisor/daemon/clients/sql_session.hpp"
#include "supervisor/daemon/probes/probe.hpp"

namespace fluxpg::daemon {

using supervisor::health::PortCheck;

class PortProbes {
 public:
  explicit PortProbes(const ProbeContext& around);
  // Call it once a second.
  void look();
  void fill(supervisor::health::Findings& findings) const;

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

  const ProbeContext& around_;
  std::deque<Port> ports_;
};

}  // namespace fluxpg::daemon
