// Decides whether this voter consents to the loss of its vote.
//
// Unlike a leave, nothing is saved or stopped. PostgreSQL keeps streaming, and etcd may join again
// as a new member.
#pragma once

#include "base/condition_timer.hpp"
#include "supervisor/core/etcd/membership/reconciler.hpp"

namespace fluxpg::supervisor {

class StepDown {
 public:
  // `must_hand_over`: this node has been ineligible for long enough.
  void tick(const Now& now, const Observation& observed, const Reconciler& members,
            bool must_hand_over, Effects& out);
  bool consents() const { return consents_; }

 private:
  ConditionTimer too_many_;
  bool consents_ = false;
  TimePoint next_transfer_{};
};

}  // namespace fluxpg::supervisor
