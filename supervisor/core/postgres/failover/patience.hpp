// Tells how much longer than usual a standby waits for its primary, because the cluster is slow.
// Silence is no sign of slowness, so a dead node adds nothing.
#pragma once

#include <set>
#include <vector>

#include "gossip/core/node.hpp"

namespace fluxpg::supervisor {

class Patience {
 public:
  static constexpr int kMost = 4;
  static constexpr Duration kRemembered = minutes(1);

  void tick(TimePoint now, const gossip::Node& gossip);

  // The number of suspicions that were refuted lately, whichever node they were about.
  int level() const;

 private:
  std::set<NodeId> suspects_;
  std::vector<TimePoint> refuted_;
};

}  // namespace fluxpg::supervisor
