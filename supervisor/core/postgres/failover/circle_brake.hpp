// Slows down the replacement of sick primaries when the cause follows from node to node.
#pragma once

#include <algorithm>

#include "base/time.hpp"
#include "supervisor/core/record/patroni_cluster.hpp"

namespace fluxpg::supervisor {

class CircleBrake {
 public:
  static constexpr Duration kHasHelpedAfter = minutes(1);
  static constexpr Duration kFirstWait = minutes(5);  // doubles with each further one
  static constexpr std::int64_t kWithoutWait = 2;     // two bad machines can be chance
  static constexpr std::int64_t kMostDoublings = 4;

  void tick(TimePoint now, const record::ReplacedPrimary& last, bool primary_is_sick) {
    if (last.leader_revision != revision_) {
      revision_ = last.leader_revision;
      in_a_row_ = std::clamp<std::int64_t>(last.sick_in_a_row, 0, kWithoutWait + kMostDoublings);
      seen_at_ = sick_at_ = now;
    }
    if (primary_is_sick)
      sick_at_ = now;
    if (now - sick_at_ >= kHasHelpedAfter)
      in_a_row_ = 0;
  }
  std::int64_t in_a_row() const { return in_a_row_; }
  // Until then a sick primary stays.
  TimePoint holds_until() const {
    return in_a_row_ < kWithoutWait ? TimePoint{}
                                    : seen_at_ + kFirstWait * (1 << (in_a_row_ - kWithoutWait));
  }

 private:
  std::int64_t revision_ = 0;
  std::int64_t in_a_row_ = 0;
  TimePoint seen_at_{};
  TimePoint sick_at_{};
};

}  // namespace fluxpg::supervisor
