// All performers of a node, and the one that carries out each action of the agent. They do not see
// the cluster, and decide nothing.
#pragma once

#include "supervisor/daemon/clients/database_setup.hpp"
#include "supervisor/daemon/clients/patroni_client.hpp"
#include "supervisor/daemon/performers/core_sharing.hpp"
#include "supervisor/daemon/performers/disk/disk_limits.hpp"
#include "supervisor/daemon/performers/disk/dump_tasks.hpp"
#include "supervisor/daemon/performers/disk/freeing_space.hpp"
#include "supervisor/daemon/performers/etcd/etcd_process.hpp"
#include "supervisor/daemon/performers/postgres/database_aside.hpp"
#include "supervisor/daemon/performers/postgres/hosts_writer.hpp"
#include "supervisor/daemon/performers/postgres/page_mender.hpp"
#include "supervisor/daemon/performers/postgres/patroni_process.hpp"
#include "supervisor/daemon/performers/postgres/upgrade_steps.hpp"
#include "supervisor/daemon/performers/postgres/wal_receiver.hpp"
#include "supervisor/daemon/performers/proxy/client_routes.hpp"
#include "supervisor/daemon/performers/proxy/haproxy_process.hpp"
#include "supervisor/daemon/performers/proxy/own_certificate.hpp"
#include "supervisor/daemon/performers/proxy/planned_stop.hpp"
#include "supervisor/daemon/performers/proxy/pool_role.hpp"
#include "supervisor/daemon/performers/variables/roles.hpp"
#include "supervisor/daemon/performers/variables/secret_keeper.hpp"

namespace fluxpg::daemon {

class Performers {
 public:
  // The arguments must outlive this object.
  Performers(const Context& context, ProcessControl& control, const Self& self,
             BackgroundQueue& disk, Interventions& done)
      : context_(context), control_(control), self_(self), disk_(disk), done_(done) {}
  Performers(const Performers&) = delete;
  Performers& operator=(const Performers&) = delete;

  // Call it once a second. It keeps the programs as the agent has last wanted them.
  void tick();
  // Adds what they have failed to do.
  void describe(supervisor::NodeStatus& status) const;
  void before_primary_stops(const std::function<void()>& done) { stop_.before_daemon_stops(done); }
  bool identity_is_gone() const { return etcd_.identity_is_gone(); }

  // etcd.
  void perform(const supervisor::RunEtcd& run) { etcd_.handle(run); }
  void perform(const supervisor::StopEtcd& stop) { etcd_.handle(stop); }
  void perform(const supervisor::ArchiveEtcdData& aside) { etcd_.handle(aside); }
  void perform(const supervisor::RestoreEtcd& restore) { etcd_.handle(restore); }
  void perform(const supervisor::SetMembershipAside& aside) { etcd_.handle(aside); }

  // Patroni and PostgreSQL.
  void perform(const supervisor::RunPatroni& run) { patroni_.handle(run); }
  void perform(const supervisor::StopPatroni& stop) { patroni_.handle(stop); }
  void perform(const supervisor::SwitchOver& order) { patroni_api_.handle(order); }
  void perform(const supervisor::RestartPostgres& order) { patroni_api_.handle(order); }
  void perform(const supervisor::WriteHosts& hosts) { hosts_.handle(hosts); }
  void perform(const supervisor::EndWalReceiver& end);
  void perform(const supervisor::RunSetupStep& step) { run_setup_step(context_, step); }
  void perform(const supervisor::RunUpgradeStep& step) { upgrade_.handle(step); }
  void perform(const supervisor::SaveUpgradeAttempts& save) { upgrade_.handle(save); }
  void perform(const supervisor::AdvanceSlots&);
  void perform(const supervisor::ShareCores& order) { cores_.handle(order); }

  // Repairs.
  void perform(const supervisor::GiveFirstAid& aid) { aside_.give(aid); }
  void perform(const supervisor::SetDatabaseAside& aside) { aside_.move(aside.for_good); }
  void perform(const supervisor::DeleteOldCopy& order);
  void perform(const supervisor::ClearMap& order) { pages_.handle(order); }
  void perform(const supervisor::RebuildIndex& order) { pages_.handle(order); }

  // The disk.
  void perform(const supervisor::LimitWrites& limits) { limits_.handle(limits); }
  void perform(const supervisor::ResizeReserves& sizes) { limits_.handle(sizes); }
  void perform(const supervisor::EndQuery& end) { space_.handle(end); }
  void perform(const supervisor::EndWriters&) { space_.end_writers(); }
  void perform(const supervisor::FreeWal& step) { space_.handle(step); }
  void perform(const supervisor::GiveUpWayBack& order);
  void perform(const supervisor::DeleteDumps& order) { dumps_.handle(order); }
  void perform(const supervisor::LimitDumps& limits) { dumps_.handle(limits); }
  void perform(const supervisor::RunDumpTask& task) { dumps_.handle(task); }

  // Variables.
  void perform(const supervisor::ReadRoles&) { roles_.read(); }
  void perform(const supervisor::SetPassword& order) { roles_.handle(order); }
  void perform(const supervisor::MendRoles& order) { roles_.handle(order); }
  void perform(const supervisor::ReplicateWith& order);
  void perform(const supervisor::KeepSecrets& order) { secrets_.handle(order); }
  void perform(const supervisor::RestartPrograms&) { secrets_.take_step(); }

  // Clients.
  void perform(const supervisor::RouteClients& servers) { haproxy_.handle(servers); }
  void perform(const supervisor::SetRoute& route) { routes_.handle(route); }
  void perform(const supervisor::LetPrimaryStop&) { stop_.let_primary_stop(); }
  void perform(const supervisor::RunPool& mode) { routes_.handle(mode); }
  void perform(const supervisor::KeepPoolRole& order) { pool_role_.handle(order); }
  void perform(const supervisor::KillRouter&);
  void perform(const supervisor::EndPooledSessions&);
  void perform(const supervisor::EndIdleReaders&) { routes_.end_idle_readers(); }
  void perform(const supervisor::EndConnections& order) { routes_.handle(order); }

 private:
  const Context& context_;
  ProcessControl& control_;
  const Self& self_;
  BackgroundQueue& disk_;
  Interventions& done_;

  EtcdProcess etcd_{context_, control_, self_};
  PatroniProcess patroni_{context_, control_, self_};
  PatroniClient patroni_api_{context_};
  HostsWriter hosts_{context_};
  WalReceiver wal_receiver_{context_};
  UpgradeSteps upgrade_{context_};
  SqlSession slots_{context_};
  CoreSharing cores_{context_};
  DatabaseAside aside_{context_};
  PageMender pages_{context_};
  DiskLimits limits_{context_, disk_, done_};
  FreeingSpace space_{context_, done_};
  DumpTasks dumps_{context_, disk_};
  variables::Roles roles_{context_};
  variables::SecretKeeper secrets_{context_};
  HaproxyProcess haproxy_{context_, control_, self_, haproxy_socket(context_)};
  ClientRoutes routes_{context_, control_, self_, done_};
  PlannedStop stop_{context_, control_};
  PoolRole pool_role_{context_};
  CertificateInstaller certificate_{context_, self_};
};

}  // namespace fluxpg::daemon
