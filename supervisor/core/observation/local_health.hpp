// Decides whether this node may vote. After a suspension, a clock jump or late timers it abstains
// for a while.
// Missing answers of other nodes are no reason. Otherwise one dead voter would silence all the
// others.
#pragma once

#include <format>
#include <string>

#include "base/time.hpp"

namespace fluxpg::supervisor {

class LocalHealth {
 public:
  explicit LocalHealth(const Now& now) : last_(now) {}

  // `promised`: when this node said that it would be called at the latest.
  void note(const Now& now, TimePoint promised, Duration dwell) {
    constexpr Duration kTolerance = seconds(2);
    constexpr Duration kLate = seconds(1);
    const Duration boot = now.boot - last_.boot;
    const Duration suspended = boot - (now.steady - last_.steady);
    const Duration jumped = (now.wall - last_.wall) - boot;
    const bool late = promised != kNever && now.boot > promised && now.boot - promised > kLate;
    if (suspended > kTolerance) {
      set(now, dwell, std::format("just resumed from a suspension of {} ms", to_ms(suspended)));
    } else if (late) {
      set(now, dwell, std::format("my own timers were {} ms late", to_ms(now.boot - promised)));
    } else if (jumped > kTolerance || jumped < -kTolerance) {
      // A clock that jumps again and again must not silence this node for ever, so a new jump does
      // not extend the wait.
      if (now.boot >= until_ + dwell)
        set(now, dwell, std::format("my clock jumped by {} ms", to_ms(jumped)));
    }
    last_ = now;
  }

  std::string unwell(const Now& now) const { return now.boot < until_ ? reason_ : ""; }

 private:
  void set(const Now& now, Duration dwell, std::string reason) {
    until_ = now.boot + dwell;
    reason_ = std::move(reason);
  }

  Now last_;
  TimePoint until_{};
  std::string reason_;
};

}  // namespace fluxpg::supervisor
