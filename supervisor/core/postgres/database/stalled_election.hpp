// Goes on from the best copy if etcd lives, and too few copies are left to elect a primary. If that
// was the backups, and they cannot be restored, it goes on from the best copy of a node.
#pragma once

#include <optional>

#include "base/condition_timer.hpp"
#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/interface/status.hpp"
#include "supervisor/core/observation/best_copy.hpp"

namespace fluxpg::supervisor {

// Each node runs this for its `status`, and the remover acts.
class StalledElection {
 public:
  void tick(const Now& now, const Observation& observed, const record::PatroniCluster& cluster,
            bool is_remover, Effects& out);
  void describe(const Now& now, const Observation& observed, NodeStatus& out) const;

 private:
  void count_restores(const record::PatroniCluster& cluster);
  bool restores_fail() const;
  Expected<BestCopy, SurvivalWait> choose(const Now& now, const Observation& observed) const;
  bool is_stalled(const Now& now, const Observation& observed,
                  const record::PatroniCluster& cluster) const;

  ConditionTimer stalled_;
  std::optional<SurvivalWait> wait_;
  TimePoint write_at_{};
  int restores_ = 0;  // that have begun since the backups were chosen
  std::int64_t restore_revision_ = 0;
};

}  // namespace fluxpg::supervisor
