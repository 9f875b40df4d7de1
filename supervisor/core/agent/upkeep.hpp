// The rules that keep a running database working, and the report that this node makes of them.
#pragma once

#include <optional>

#include "supervisor/core/observation/observer.hpp"
#include "supervisor/core/postgres/database/database.hpp"
#include "supervisor/core/postgres/disk/disk_keeper.hpp"
#include "supervisor/core/postgres/disk/nightly_dumps.hpp"
#include "supervisor/core/postgres/health/own_cores.hpp"
#include "supervisor/core/postgres/health/page_mending.hpp"
#include "supervisor/core/postgres/routing/pool.hpp"
#include "supervisor/core/postgres/routing/routing.hpp"
#include "supervisor/core/postgres/upgrade/upgrade.hpp"
#include "supervisor/core/postgres/variables/variable_changes.hpp"
#include "supervisor/core/view/own_report.hpp"

namespace fluxpg::supervisor {

class Upkeep {
 public:
  // The other parts of the agent. They must outlive this object.
  struct Neighbours {
    const Observer& observer;
    const AgentConfig& config;
    ClusterView& view;
    SoundCopy& sound;
    Maintenance& work;
    const Database& database;
    const Upgrade& upgrade;
    Effects& out;
  };
  explicit Upkeep(const Neighbours& neighbours) : with_(neighbours) {}

  // Puts a part of this node's report into the view, and tells the other nodes.
  void publish(const Now& now, const ReportPart& part);
  // A RouteReport has changed, so the next route() cannot wait.
  void note_route_news() { route_has_news_ = true; }

  void take(const Now& now, const PartMeasured& measured) { publish(now, measured.part); }
  void take(const Now& now, const ServerExamined& examined);
  void take(const Now& now, const DiagnosisSeen& seen);
  void take(const Now& now, const PagesSeen& seen) { pages_.take(now.boot, seen, with_.out); }
  void take(const Now&, const IndexRebuildEnded& ended) { pages_.take(ended); }
  void take(const Now& now, const DiskSeen& seen);
  void take(const Now& now, const WalHoldersSeen& seen);
  void take(const Now& now, const WalFreed& freed) { disk_.take(now, freed); }
  void take(const Now& now, const DumpTaskEnded& ended) { dumps_.take(now, ended); }
  void take(const Now&, const BackupsReported& backups) { backups_ = backups.report; }
  void take(const Now&, const VariablesRead& read) { variables_.take(read); }
  void take(const Now& now, const RolesSeen& seen) { variables_.take(now, seen); }
  void take(const Now&, const RolesChanged& changed) { variables_.take(changed, with_.out); }
  void take(const Now& now, const SettingsSeen& seen) { variables_.take(now, seen); }
  void take(const Now& now, const ServerSeen& seen);
  void take(const Now& now, const PrimaryWillStop& stop) { routing_.take(now, stop, with_.out); }
  void take(const Now&, const PoolDrained& drained) { routing_.take(drained); }
  void take(const Now&, const PoolSeen& seen) { routing_.take(seen); }
  void take(const Now& now, const RouterSeen& seen);
  void take(const Now&, const ConnectionsSeen& seen) { pool_.take(seen, with_.out); }
  void take(const Now& now, const TrafficSeen& seen);

  // Call this in each step, and tick() once a second.
  LeaderWatch route(const Now& now, const Observation& observed);
  void tick(const Now& now, const Observation& observed);
  TimePoint next_deadline() const { return routing_.next_deadline(); }

  bool needs_sound_copy() const { return disk_.needs_sound_copy(); }
  void describe(const Now& now, NodeStatus& status) const;

 private:
  void publish_vitals(const Now& now);
  void share_cores(const Now& now);
  ToolReport backups() const;

  Neighbours with_;
  OwnReport report_{with_.view.self()};

  health::Findings findings_;
  std::optional<health::Report> examined_;  // what follows from them
  bool control_file_is_damaged_ = false;
  ToolReport backups_;
  health::OwnCores cores_;
  std::optional<bool> shares_cores_;

  PageMending pages_{with_.view};
  DiskKeeper disk_{with_.view, with_.sound};
  NightlyDumps dumps_{with_.view, with_.config.dumps};
  VariableChanges variables_{with_.view, with_.work};
  Routing routing_{with_.view, with_.config};
  Pool pool_{with_.view, with_.config};
  bool routes_ = false;  // false: no probe watches a PostgreSQL
  bool route_has_news_ = false;
};

}  // namespace fluxpg::supervisor
