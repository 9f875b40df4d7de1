// Collects what `fluxpgctl status` and the metrics show.
#pragma once

#include "supervisor/core/agent/services.hpp"
#include "supervisor/core/etcd/bootstrap/bootstrap.hpp"
#include "supervisor/core/etcd/membership/eviction_pause.hpp"
#include "supervisor/core/etcd/membership/reconciler.hpp"
#include "supervisor/core/etcd/recovery/recovery.hpp"
#include "supervisor/core/interface/status.hpp"
#include "supervisor/core/observation/observer.hpp"

namespace fluxpg::supervisor {

struct Parts {
  const Observer& observer;
  const Bootstrap& bootstrap;
  const Recovery& recovery;
  const Reconciler& members;
  const EvictionPause& pause;
  const Services& services;
};

NodeStatus describe(const Now& now, const Observation& observed, const Parts& parts);

}  // namespace fluxpg::supervisor
