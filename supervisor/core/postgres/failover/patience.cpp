#include "supervisor/core/postgres/failover/patience.hpp"

#include <algorithm>

namespace fluxpg::supervisor {

void Patience::tick(TimePoint now, const gossip::Node& gossip) {
  std::erase_if(gone_at_, [now](const auto& gone) { return now - gone.second >= kReconnects; });
  for (const auto& [id, member] : gossip.members()) {
    if (gossip::is_gone(member.state) && now - member.since >= kLateRefutation)
      gone_at_[id] = now;
    if (gone_at_.contains(id)) {
      suspects_.erase(id);
    } else if (member.state != gossip::State::kAlive) {
      suspects_.insert(id);
    } else if (suspects_.erase(id) > 0) {
      refuted_.push_back(now);
    }
  }
  std::erase_if(refuted_, [now](TimePoint at) { return now - at >= kRemembered; });
}

int Patience::level() const {
  return std::min(kMost, static_cast<int>(refuted_.size()));
}

}  // namespace fluxpg::supervisor
