// A part of the daemon that cares for the running database. It may ask the agent to take a node
// down, but never does that itself.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "supervisor/core/postgres/health/cluster_view.hpp"
#include "supervisor/daemon/os/bulletin_board.hpp"
#include "supervisor/daemon/os/context.hpp"
#include "supervisor/daemon/os/node_files.hpp"
#include "supervisor/daemon/os/process_control.hpp"
#include "supervisor/daemon/status/status_protocol.hpp"

namespace fluxpg::daemon {

class OwnServer;

// Outlives the services.
struct Surroundings {
  const Context& context;
  ProcessControl& control;
  const Self& self;
  BulletinBoard& board;
  // The agent's view at this moment, with what the services add. Not for constructors or
  // describe().
  std::function<supervisor::NodeStatus()> status;
  std::function<const supervisor::health::ClusterView&()> vitals;  // as the agent has them
  OwnServer& server;
  // Like `status`, with volumes and all problems: what `fluxpgctl status` shows.
  std::function<supervisor::NodeStatus()> whole_status = {};
  // A sentence for each query or session that a service has ended. The journal takes them out.
  std::shared_ptr<std::vector<std::string>> cancels = std::make_shared<std::vector<std::string>>();
  // The same for each way back that was given up.
  std::shared_ptr<std::vector<std::string>> losses = std::make_shared<std::vector<std::string>>();
};

class Service {
 public:
  virtual ~Service() = default;
  // Called once a second, with Surroundings::status.
  virtual void look(const supervisor::NodeStatus&) {}
  // Called after that, with Surroundings::whole_status.
  virtual void review(const supervisor::NodeStatus&) {}
  // Adds what this service knows, without I/O. A problem makes the node DEGRADED.
  virtual void describe(supervisor::NodeStatus&) const {}
  // nullopt: the verb is not this service's.
  virtual std::optional<StatusReply> answer(const StatusRequest&) { return std::nullopt; }
  virtual void restart_programs() {}
  // Carries out the agent's action, if it is this service's.
  virtual void perform(const supervisor::Action&) {}
  // Earlier errors of PostgreSQL say nothing about its next start.
  virtual void first_aid_was_given() {}
  // True if the daemon must not stop before this service calls the function. Only one service may
  // do so.
  virtual bool delays_stop(const std::function<void()>&) { return false; }
};

// The first line of each one's source says what it does.
using MakeService = std::unique_ptr<Service>(const Surroundings&);
MakeService make_alerts, make_capture, make_creation, make_events, make_import_watch, make_logs,
    make_metrics, make_missing_fixes, make_own_certificate, make_placement, make_planned_changes,
    make_reach, make_read_shares, make_routing, make_setup_watch, make_tools, make_upgrade;
namespace health {
MakeService make_core_sharing, make_diagnosis, make_dumps, make_vitals, make_wear;
}  // namespace health
// `replicate_with` hands a replication password to Patroni.
std::unique_ptr<Service> make_variables(const Surroundings& surroundings, const ClusterKeys& keys,
                                        std::function<void(const std::string&)> replicate_with);

}  // namespace fluxpg::daemon
