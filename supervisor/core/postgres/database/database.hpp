// Takes care of PostgreSQL on this node: Patroni and its settings, the first set-up, failover and
// the routes of HAProxy.
#pragma once

#include "supervisor/core/postgres/database/database_servers.hpp"
#include "supervisor/core/postgres/database/database_setup.hpp"
#include "supervisor/core/postgres/database/patroni.hpp"
#include "supervisor/core/postgres/database/patroni_defaults.hpp"
#include "supervisor/core/postgres/database/stalled_election.hpp"
#include "supervisor/core/postgres/database/standby_wait.hpp"
#include "supervisor/core/postgres/failover/failover.hpp"

namespace fluxpg::supervisor {

class Database {
 public:
  // These parts take their inputs themselves.
  PatroniDefaults& defaults() { return of_cluster_.defaults; }
  DatabaseSetup& setup() { return of_cluster_.setup; }
  Failover& failover() { return of_cluster_.failover; }

  // Call these before tick().
  void note_streaming(const Now& now, const Observation& observed, bool streams, Effects& out) {
    of_cluster_.failover.note_streaming(streams);
    resignation_.tick(now, observed, streams, out);
  }
  void hold_patroni(bool is_held) { patroni_is_held_ = is_held; }
  void tick(const Now& now, const Observation& observed, bool is_remover, Effects& out);
  // This node has changed its cluster.
  void forget_cluster() { of_cluster_ = {}; }

  // True if Patroni should run here, and has no key in etcd. Before the first primary has written
  // `status`, it need not have one.
  bool patroni_is_silent(const Observation& observed) const {
    if (patroni_is_held_)
      return false;
    return patroni().is_configured() && !cluster().status.empty() &&
           !cluster().members.contains(observed.config.name);
  }

  // ---- for status ----
  const record::PatroniCluster& cluster() const { return of_cluster_.failover.keys().cluster(); }
  const Patroni& patroni() const { return of_cluster_.patroni; }
  const DatabaseSetup& setup() const { return of_cluster_.setup; }
  const Failover& failover() const { return of_cluster_.failover; }
  const StandbyWait& standby_wait() const { return of_cluster_.standby_wait; }
  const StalledElection& election() const { return of_cluster_.election; }

 private:
  struct OfCluster {
    PatroniDefaults defaults;
    DatabaseSetup setup;
    Failover failover;
    StandbyWait standby_wait;
    StalledElection election;
    Patroni patroni;
  };
  bool may_run_patroni(const Observation& observed, Effects& out);
  void route_clients(const Now& now, const Observation& observed, Effects& out);

  bool takes_name_ = false;
  bool patroni_is_held_ = false;
  Resignation resignation_;
  std::optional<std::vector<DatabaseServer>> routed_;  // as HAProxy was last told
  OfCluster of_cluster_;
};

}  // namespace fluxpg::supervisor
