// Clones this node's PostgreSQL again if its data is that of a cluster that was given up. One node at a time, by a key in etcd.
#pragma once

#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/interface/status.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

class ReplicaClone {
 public:
  void tick(const Now& now, const Observation& observed, Effects& out);
  void handle(const Observation& observed, CloneStep step, const etcd::Result& result, Effects& out);
  void handle(const ReplicaSeen& seen) {
    if (!seen.wal_is_lost) lost_ = due_ = false;
  }

  std::optional<Activity> doing() const;

 private:
  using Step = CloneStep;
  void clone(const Observation& observed, Effects& out);
  void ask(const Observation& observed, Step step, etcd::Call call, Effects& out) const;

  bool lost_ = false;    // this node cannot follow the primary
  bool due_ = false;     // this node has not cloned yet
  bool held_ = false;    // this node holds the key, so no other node clones
  etcd::LeaseId lease_;  // of that key
  TimePoint next_{};
};

}  // namespace fluxpg::supervisor
