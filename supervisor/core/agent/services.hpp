// Runs what this node needs: its etcd, Patroni, the routes of HAProxy and the names in /etc/hosts.
#pragma once

#include "supervisor/core/agent/hosts_file.hpp"
#include "supervisor/core/etcd/member/etcd_maintenance.hpp"
#include "supervisor/core/etcd/member/etcd_member.hpp"
#include "supervisor/core/etcd/member/leave.hpp"
#include "supervisor/core/postgres/database/database_servers.hpp"
#include "supervisor/core/postgres/database/database_setup.hpp"
#include "supervisor/core/postgres/database/patroni.hpp"
#include "supervisor/core/postgres/database/patroni_defaults.hpp"
#include "supervisor/core/postgres/database/replica_clone.hpp"
#include "supervisor/core/postgres/failover/failover.hpp"

namespace fluxpg::supervisor {

class Services {
 public:
  // ---- inputs ----
  void take(const Now& now, const Observation& observed, const Purpose& purpose, const etcd::Result& result, Effects& out);
  void take(const Now& now, const PostgresReplied& input) { of_cluster_.failover.handle(now, input); }
  void take(const Now& now, const WalReceiverEnded& input, Effects& out) { of_cluster_.failover.handle(now, input, out); }
  void take(const SetupStepEnded& input) { of_cluster_.setup.handle(input); }
  void take(const ReplicaSeen& input) { of_cluster_.clone.handle(input); }
  Leave& leave() { return leave_; }

  // `kept_down`: another part keeps etcd stopped. `is_copy`: another live node answers with this node's id.
  void run_etcd(const Now& now, const Observation& observed, bool kept_down, bool is_copy, Effects& out);
  void run_database(const Now& now, const Observation& observed, bool is_remover, Effects& out);
  TimePoint next_deadline() const { return of_cluster_.failover.next_deadline(); }
  // This node has changed its cluster.
  void forget_cluster() { of_cluster_ = {}; }

  // ---- for status ----
  const Leave& leave() const { return leave_; }
  const EtcdMember& etcd() const { return etcd_; }
  const Patroni& patroni() const { return of_cluster_.patroni; }
  const DatabaseSetup& setup() const { return of_cluster_.setup; }
  const Failover& failover() const { return of_cluster_.failover; }
  const ReplicaClone& clone() const { return of_cluster_.clone; }

 private:
  struct OfCluster {
    EtcdMaintenance maintenance;
    PatroniDefaults defaults;
    ReplicaClone clone;
    DatabaseSetup setup;
    Failover failover;
    Patroni patroni;
  };
  Leave leave_;
  EtcdMember etcd_;
  HostsFile hosts_file_;
  ClientRoutes routes_;
  OfCluster of_cluster_;
};

}  // namespace fluxpg::supervisor
