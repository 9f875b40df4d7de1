// Tells how much longer than usual a standby waits for its primary, because the cluster is slow.
// Silence is no sign of slowness, so a dead node adds nothing.
#pragma once

#include <algorithm>
#include <set>
#include <vector>

#include "base/guard.hpp"
#include "gossip/core/node.hpp"

namespace fluxpg::supervisor {

class Patience {
 public:
  static constexpr int kMost = 4;
  static constexpr Duration kRemembered = minutes(1);

  void tick(TimePoint now, const gossip::Node& gossip) {
    for (const auto& [id, member] : gossip.members()) {
      if (member.state == gossip::State::kSuspect) {
        suspects_.insert(id);
      } else if (suspects_.erase(id) > 0 && member.state == gossip::State::kAlive) {
        refuted_.push_back(now);
      }
    }
    std::erase_if(refuted_, [now](TimePoint at) { return now - at >= kRemembered; });
  }

  // The number of suspicions that were refuted lately, whichever node they were about.
  int level() const { return holds(Guard::kPatienceGrows) ? std::min(kMost, static_cast<int>(refuted_.size())) : 0; }

 private:
  std::set<NodeId> suspects_;
  std::vector<TimePoint> refuted_;
};

}  // namespace fluxpg::supervisor
