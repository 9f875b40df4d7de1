// Tells how much longer than usual a standby waits for its primary, because the cluster is slow.
// Silence is no sign of slowness, so a dead node adds nothing. Nor does a node that has just
// returned: on distant hosts, its first pings time out while the connections are being opened.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "gossip/core/node.hpp"

namespace fluxpg::supervisor {

class Patience {
 public:
  static constexpr int kMost = 4;
  static constexpr Duration kRemembered = minutes(1);
  // A node that is back so soon after it was called dead was only slower than other suspects.
  static constexpr Duration kLateRefutation = milliseconds(700);
  static constexpr Duration kReconnects = seconds(5);

  void tick(TimePoint now, const gossip::Node& gossip);

  // The number of suspicions that were refuted lately, whichever node they were about.
  int level() const;

 private:
  std::map<NodeId, TimePoint> gone_at_;  // when it was last seen dead, within kReconnects
  std::set<NodeId> suspects_;
  std::vector<TimePoint> refuted_;
};

}  // namespace fluxpg::supervisor
