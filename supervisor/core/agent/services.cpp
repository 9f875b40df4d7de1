#include "supervisor/core/agent/services.hpp"

#include "base/guard.hpp"

namespace fluxpg::supervisor {

void Services::take(const Now& now, const Observation& observed, const Purpose& purpose, const etcd::Result& result, Effects& out) {
  using Part = Purpose::Part;
  OfCluster& c = of_cluster_;
  if (purpose.part == Part::kMaintenance) c.maintenance.handle(now, observed, purpose, result, out);
  if (purpose.part == Part::kPatroniDefaults) c.defaults.handle(observed, purpose, result, out);
  if (purpose.part == Part::kDatabaseSetup) c.setup.handle(observed, purpose, result, out);
  if (purpose.part == Part::kFailover) c.failover.handle(now, observed, purpose, result, out);
  if (purpose.part == Part::kReplicaClone) c.clone.handle(observed, purpose, result, out);
}

void Services::run_etcd(const Now& now, const Observation& observed, bool kept_down, bool is_copy, Effects& out) {
  if (observed.state.is<life::Abandoning>()) return;  // Bootstrap stops it
  if (kept_down) {
    etcd_ = {};
    return;
  }
  etcd_.tick(now, observed, is_copy && holds(Guard::kCopyStaysDown), out);
}

void Services::run_database(const Now& now, const Observation& observed, bool is_remover, Effects& out) {
  OfCluster& c = of_cluster_;
  if (now.boot >= c.maintenance.next_deadline()) {
    c.maintenance.tick(now, observed, !observed.config.shadow && EtcdMaintenance::is_sweeper(observed, is_remover), out);
  }
  c.defaults.tick(now, observed, is_remover, out);
  c.clone.tick(now, observed, out);
  c.setup.tick(now, observed, out);
  c.failover.tick(now, observed, out);
  if (c.failover.ready()) c.patroni.tick(now, observed, c.failover.all_use_names(), out);
  hosts_file_.tick(observed, c.failover.ready(), c.failover.fenced(), out);
  c.failover.end_wal_receiver(out);  // after /etc/hosts has the fence
  routes_.tick(now, observed, out);
}

}  // namespace fluxpg::supervisor
