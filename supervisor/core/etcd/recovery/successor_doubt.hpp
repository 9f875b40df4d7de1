// Keeps this node's etcd down while another cluster may have taken the place of its own. Without
// etcd, no PostgreSQL of the old cluster is a primary.
//
// Other nodes go on without this one only after Flux has omitted it. So there is doubt after a long
// time down, and when this node is unlisted and hears no listed node.
#pragma once

#include <optional>

#include "base/condition_timer.hpp"
#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/interface/reasons/survival.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

class SuccessorDoubt {
 public:
  void take(const Observation& observed, const discovery::Answer& answer);
  void tick(const Now& now, const Observation& observed, Effects& out);
  // nullopt: there is no doubt.
  const std::optional<SurvivalWait>& wait() const { return wait_; }

 private:
  void begin(const Now& now, const Observation& observed, Effects& out);
  std::optional<SurvivalWait> judge(const Now& now, const Observation& observed) const;
  std::optional<SurvivalWait> wait_for_silent(const Now& now, const Observation& observed) const;

  std::optional<SurvivalWait> wait_;
  TimePoint ticked_at_ = kNever;
  TimePoint woke_at_ = kNever;  // from a long suspension
  ConditionTimer cut_off_;
  ConditionTimer doubts_;
  bool has_answer_ = false;        // of the Flux API, since the doubt began
  bool list_has_changed_ = false;  // such an answer lacks this node, or has a stranger
  TimePoint stop_at_{};
};

}  // namespace fluxpg::supervisor
