// Tries the ports of the other nodes, and tells the agent which are closed. PortSchedule says when.
#pragma once

#include "supervisor/daemon/probes/network/port_schedule.hpp"
#include "supervisor/daemon/probes/probe.hpp"

namespace fluxpg::daemon {

class RemotePorts {
 public:
  explicit RemotePorts(const ProbeContext& around) : context_(around.context), view_(around.view) {}
  // Call it once a second.
  void look();
  void describe(supervisor::NodeStatus& status) const;

 private:
  using Outcome = PortSchedule::Outcome;
  using Port = PortSchedule::Port;
  using Target = PortSchedule::Target;

  std::uint16_t number_of(Port port) const;
  void connect(const Target& target);
  void ask_etcd(const Target& target);
  void tell_agent();

  const Context& context_;
  const supervisor::ClusterView& view_;
  PortSchedule schedule_{context_.settings.patroni_manage};
  supervisor::PortsSeen told_;
};

}  // namespace fluxpg::daemon
