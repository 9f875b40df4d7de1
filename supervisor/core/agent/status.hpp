// Collects what `fluxpgctl status` and the metrics show.
#pragma once

#include "supervisor/core/agent/upkeep.hpp"
#include "supervisor/core/etcd/bootstrap/bootstrap.hpp"
#include "supervisor/core/etcd/member/etcd_member.hpp"
#include "supervisor/core/etcd/member/leave.hpp"
#include "supervisor/core/etcd/membership/eviction_pause.hpp"
#include "supervisor/core/etcd/membership/reconciler.hpp"
#include "supervisor/core/etcd/recovery/recovery.hpp"
#include "supervisor/core/interface/status.hpp"
#include "supervisor/core/observation/observer.hpp"
#include "supervisor/core/postgres/database/database.hpp"
#include "supervisor/core/postgres/database/first_database.hpp"
#include "supervisor/core/postgres/maintenance/maintenance.hpp"
#include "supervisor/core/postgres/upgrade/upgrade.hpp"

namespace fluxpg::supervisor {

struct Parts {
  const Observer& observer;
  const Bootstrap& bootstrap;
  const Recovery& recovery;
  const Reconciler& members;
  const EvictionPause& pause;
  const Leave& leave;
  const EtcdMember& etcd;
  const Judge& judge;
  const Maintenance& work;
  const FirstDatabase& first_database;
  const Database& database;
  const Upgrade& upgrade;
  const Upkeep& upkeep;
};

NodeStatus describe(const Now& now, const Observation& observed, const Parts& parts);

}  // namespace fluxpg::supervisor
