// Lets one node at a time send, among those that hear each other.
#pragma once

#include "supervisor/daemon/output/alerts/notice.hpp"

namespace fluxpg::daemon::alerts {

// Each node backs the one that sends, or else the first one that wants to. A node sends when all
// that it hears back it.
class SenderElection {
 public:
  // A node that does not hear this one never backs it.
  static constexpr Duration kPatience = seconds(20);

  // Sets `own.backs`. True if this node may begin to send.
  bool take(TimePoint now, Notice& own, const std::vector<Notice>& others);

 private:
  std::optional<TimePoint> first_since_;
};

}  // namespace fluxpg::daemon::alerts
