// Tells for how long a condition has held without a break.
#pragma once

#include <algorithm>

#include "base/time.hpp"

namespace fluxpg {

class ConditionTimer {
 public:
  void set(bool holds, TimePoint now) { since_ = holds ? std::min(since_, now) : kNever; }
  bool holds() const { return since_ != kNever; }
  Duration length(TimePoint now) const { return holds() ? now - since_ : Duration{}; }
  bool holds_for(bool condition, TimePoint now, Duration time) {
    set(condition, now);
    return condition && length(now) >= time;
  }

 private:
  TimePoint since_ = kNever;
};

}  // namespace fluxpg
