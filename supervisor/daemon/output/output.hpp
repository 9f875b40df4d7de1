// An output shows the node's status to people and their programs, or takes an operator's command.
// No rule depends on it.
#pragma once

#include <memory>

#include "supervisor/core/view/cluster_view.hpp"
#include "supervisor/daemon/os/context.hpp"
#include "supervisor/daemon/os/interventions.hpp"
#include "supervisor/daemon/os/node_files.hpp"
#include "supervisor/daemon/output/status/status_protocol.hpp"

namespace fluxpg::daemon {

// It outlives the outputs.
struct OutputContext {
  const Context& context;
  const Self& self;
  const supervisor::ClusterView& view;
  Interventions& interventions;
  // What `fluxpgctl status` shows. Not for constructors or describe().
  std::function<supervisor::NodeStatus()> status;
};

class Output {
 public:
  virtual ~Output() = default;
  // Called once a second.
  virtual void review(const supervisor::NodeStatus&) {}
  // Adds what is wrong with this output.
  virtual void describe(supervisor::NodeStatus&) const {}
  // nullopt: the verb is not this output's.
  virtual std::optional<StatusReply> answer(const StatusRequest&) { return std::nullopt; }
};

// The first line of each one's source says what it does.
using MakeOutput = std::unique_ptr<Output>(const OutputContext&);
MakeOutput make_alerts, make_events, make_logs, make_metrics, make_orders;

}  // namespace fluxpg::daemon
