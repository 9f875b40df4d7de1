// Measures whether the learner has caught up or is stuck. Every voter does this, so that the next
// remover knows it.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>

#include "base/ids.hpp"
#include "base/time.hpp"

namespace fluxpg::supervisor {

class LearnerProgress {
 public:
  // The learner is being asked for its status. `ours`: how much of the log this node's etcd has
  // applied.
  void asked(const Now& now, MemberId learner, std::uint64_t ours) {
    if (learner != learner_)
      *this = LearnerProgress{learner, now.boot};
    due_ = std::exchange(ours_, ours);
    asked_at_ = now.boot;
  }
  void answered(const Now& now, MemberId member, std::uint64_t applied) {
    if (member != learner_)
      return;
    answered_at_ = asked_at_;  // the answer may be old, if this process was stopped
    has_all_ = due_ != 0 && applied >= due_;
    if (has_all_ || applied > applied_)
      moved_at_ = now.boot;
    applied_ = std::max(applied_, applied);
  }
  TimePoint asked_at() const { return asked_at_; }
  // True if, in the last 2 s, the learner had all that this node's etcd had at the question before.
  bool has_caught_up(const Now& now, MemberId member) const {
    return member == learner_ && has_all_ && now.boot - answered_at_ <= seconds(2);
  }
  // Time without progress. Zero if the learner has caught up, or was never asked.
  Duration stuck_for(const Now& now, MemberId member) const {
    return member == learner_ ? now.boot - moved_at_ : Duration::zero();
  }

  LearnerProgress() = default;

 private:
  LearnerProgress(MemberId learner, TimePoint now) : learner_(learner), moved_at_(now) {}

  MemberId learner_;
  std::uint64_t ours_ = 0;  // applied here at the last question
  std::uint64_t due_ = 0;   // applied here at the question before
  std::uint64_t applied_ = 0;
  bool has_all_ = false;
  TimePoint asked_at_{};
  TimePoint answered_at_{};
  TimePoint moved_at_{};
};

}  // namespace fluxpg::supervisor
