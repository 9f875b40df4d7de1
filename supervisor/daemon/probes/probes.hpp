// All probes of a node, and the one that answers each request of the agent.
#pragma once

#include <set>

#include "supervisor/daemon/clients/patroni_client.hpp"
#include "supervisor/daemon/probes/database/settings_watch.hpp"
#include "supervisor/daemon/probes/database/setup_watch.hpp"
#include "supervisor/daemon/probes/database/slots.hpp"
#include "supervisor/daemon/probes/database/tools.hpp"
#include "supervisor/daemon/probes/database/warnings.hpp"
#include "supervisor/daemon/probes/diagnosis/diagnosis.hpp"
#include "supervisor/daemon/probes/disk/disk_probe.hpp"
#include "supervisor/daemon/probes/disk/page_checker.hpp"
#include "supervisor/daemon/probes/network/remote_ports.hpp"
#include "supervisor/daemon/probes/network/tcp_connections.hpp"
#include "supervisor/daemon/probes/network/traffic.hpp"
#include "supervisor/daemon/probes/processes.hpp"
#include "supervisor/daemon/probes/server/examiner.hpp"
#include "supervisor/daemon/probes/start_findings.hpp"

namespace fluxpg::daemon {

class Probes {
 public:
  // The arguments must outlive this object. The performers use `disk`, too.
  Probes(const Context& context, ProcessControl& control, const Self& self,
         const supervisor::ClusterView& view, BackgroundQueue& disk);
  Probes(const Probes&) = delete;
  Probes& operator=(const Probes&) = delete;

  // Call it once a second.
  void look();
  // Adds what concerns only people, and no rule.
  void describe(supervisor::NodeStatus& status) const;
  // Earlier errors of PostgreSQL say nothing about its next start.
  void forget_errors() { diagnosis_.forget_errors(); }

  void answer(const supervisor::AskPostgres& ask) { patroni_.handle(ask); }
  void answer(const supervisor::AskOpinion& ask);
  void answer(const supervisor::WatchServer& watch) { server_.watch(watch.closely); }
  void answer(const supervisor::CompareWal&) { tools_.compare_wal(); }
  void answer(const supervisor::ReadCopy&) { tools_.read_copy(); }
  void answer(const supervisor::LookAtRepository& look) { tools_.look_at_repository(look); }
  void answer(const supervisor::ReadSetupFiles&) { setup_.read_files(); }
  void answer(const supervisor::ReadSettings& read) { settings_.read(read); }
  void answer(const supervisor::MeasureWalHolders&) { disk_.measure_wal_holders(); }
  void answer(const supervisor::FindMoveObstacle& measure) { traffic_.search_obstacle(measure); }

 private:
  OwnServer server_;
  ProbeContext around_;
  PatroniClient patroni_{around_.context};
  ProcessProbe processes_{around_.context, around_.control, around_.self.listen};
  RemotePorts remote_ports_{around_};
  DiskProbe disk_;
  StartFindings start_{around_.context};

  // These look only if the node has a database.
  Examiner examiner_{around_};
  PageChecker pages_{around_};
  Diagnosis diagnosis_{around_};
  SetupWatch setup_{around_};
  variables::SettingsWatch settings_{around_.context};
  TrafficProbe traffic_{around_};
  ToolProbes tools_{around_};
  SlotsProbe slots_{around_};
  WarningsProbe warnings_{around_};
  bool has_pool_ = has_pool(around_.context.settings);
  ConnectionWatch connections_{around_.context};
  std::set<NodeId> asked_for_opinion_;
};

}  // namespace fluxpg::daemon
