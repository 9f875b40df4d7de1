// Goes on from the best copy if etcd lives, and too few copies are left to elect a primary.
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
  ConditionTimer stalled_;
  std::optional<SurvivalWait> wait_;
  TimePoint write_at_{};
};

}  // namespace fluxpg::supervisor
