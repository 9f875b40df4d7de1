// Regularly checks etcd, Patroni and the disk, and tells the agent what has changed.
#pragma once

#include <optional>
#include <string>

#include "supervisor/core/interface/status.hpp"
#include "supervisor/daemon/clients/supervisord.hpp"
#include "supervisor/daemon/os/context.hpp"

namespace fluxpg::daemon {

class ProcessProbe {
 public:
  // `listen` is the address on which etcd should listen.
  ProcessProbe(const Context& context, ProcessControl& control, const std::string& listen)
      : context_(context), control_(control), listen_(listen) {}
  void start();
  void describe(supervisor::NodeStatus& status) const;

 private:
  void look_at_processes();
  void look_at_patroni();
  void look_aside();
  void processes_seen(const Expected<Programs, RpcError>& programs);
  bool is_settled(const supervisor::HostStatus& seen) const;
  void look_at_disk(supervisor::HostStatus& seen);
  void patroni_seen(supervisor::PostgresSeen seen);

  const Context& context_;
  ProcessControl& control_;
  const std::string& listen_;
  Trouble trouble_{context_.log, "supervisord answers again."};
  Trouble aside_trouble_{context_.log, "There are few old etcd directories now."};
  Trouble version_trouble_{context_.log, "PostgreSQL's data has the right version."};
  TimePoint aside_at_{};
  bool patroni_runs_ = false;
  bool patroni_is_down_ = false;  // then no process writes to PostgreSQL's log
  std::optional<supervisor::HostStatus> processes_;
  TimePoint processes_told_{};
  std::optional<supervisor::PostgresSeen> postgres_;
  TimePoint postgres_told_{};
};

}  // namespace fluxpg::daemon
