// Measures whether this node itself works well: it does not if its own timers fire late.
//
// Missing answers do not count. Otherwise one dead member would make all other nodes look ill.
#pragma once

#include "base/time.hpp"
#include "gossip/core/config.hpp"

namespace fluxpg::gossip {

class Health {
 public:
  static constexpr int kWorst = 8;

  explicit Health(const Now& now)
      : asleep_(now.boot.time_since_epoch() - now.steady.time_since_epoch()), changed_(now.boot) {}

  // Call this first on every event, with the deadline that the node announced last. Returns how
  // long this process did not run. The caller must not count that time against other members,
  // because their answers could not be read.
  Duration observe(const Config& config, const Now& now, TimePoint deadline);

  int level() const { return level_; }

 private:
  int level_ = 0;
  Duration asleep_;  // boot time minus steady time: grows while the machine is suspended
  TimePoint changed_;
};

}  // namespace fluxpg::gossip
