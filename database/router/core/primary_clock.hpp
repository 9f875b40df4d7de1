// Estimates the primary's time of day from below.
//
// Each answer of the primary names a time that its clock has passed. From there the estimate runs a
// little slower than this node's clock. So it is not ahead of the primary, and not behind anything
// that a client of this pool has seen. The standby's sessions all compute it in the same way.
#pragma once

#include "base/time.hpp"
#include "database/messages.h"

namespace fluxpg::router {

struct PrimaryClock {
  WallPoint time{};
  TimePoint heard_at{};

  // A wrong number must not overflow.
  static WallPoint time_of_day(std::uint64_t microseconds) {
    return WallPoint(std::chrono::microseconds(microseconds % (std::uint64_t{1} << 52)));
  }

  WallPoint at(TimePoint now) const {
    const Duration passed = now - heard_at;
    return time + passed - passed / CLOCK_LOSES_ONE_IN;
  }

  void hear(TimePoint now, WallPoint answered) {
    if (answered > at(now))
      *this = {answered, now};
  }

  // An answer that seems older than its question refutes the estimate. That clock was set back, or
  // is another primary's.
  void hear(TimePoint now, WallPoint answered, TimePoint asked) {
    if (answered < at(asked))
      *this = {answered, now};
    hear(now, answered);
  }
};

}  // namespace fluxpg::router
