#include "supervisor/core/etcd/recovery/witness.hpp"

#include <algorithm>

#include "supervisor/core/observation/gone.hpp"

namespace fluxpg::supervisor {

namespace {
// A connection over a broken link closes, too, but only after 10 s.
constexpr Duration kJustHeard = seconds(6);
// etcd's leader may end first. Patroni's leader key outlasts this time.
constexpr Duration kElectionTakes = seconds(8);
constexpr Duration kInFlight = seconds(1);
constexpr Duration kStopTakes = minutes(2);  // in a planned stop, etcd outlives the daemon
// Between two ticks; voters need longer to restart and replace a primary.
constexpr Duration kLookedAway = seconds(15);
}  // namespace

void Witness::closed(const Now& now, const Observation& observed, const Endpoint& endpoint) {
  if (!in_touch_at_ || now.boot - *in_touch_at_ >= kElectionTakes)
    return;
  for (const auto& [id, member] : observed.gossip.members()) {
    if (!member.info.listens_at(endpoint))
      continue;
    const bool just_back = member.state == gossip::State::kAlive && member.since > *in_touch_at_;
    const bool was_silent = member.state == gossip::State::kDead || just_back ||
                            now.boot - last_heard(member) > kJustHeard;
    if (was_silent)
      continue;
    const bool planned = member.info.stopping || member.state == gossip::State::kLeft;
    ended_.try_emplace(id,
                       End{now.boot + kInFlight, now.boot + (planned ? kStopTakes : kInFlight)});
  }
}

void Witness::tick(const Now& now, const Observation& observed) {
  const bool looked_away = now.boot - ticked_at_ > kLookedAway;
  if (looked_away || cluster_ != observed.state.cluster())
    *this = {};
  cluster_ = observed.state.cluster();
  ticked_at_ = now.boot;
  if (observed.view.own_has_leader(now) && observed.view.list_is_current(now)) {
    in_touch_at_ = now.boot;
    was_unlisted_ = false;
  }
  if (in_touch_at_ && !observed.config.listing.from_nodes) {
    const TimePoint listed_at = observed.omissions.last_listed(observed.config.address);
    if (now.boot - std::max(*in_touch_at_, listed_at) >= gone_after(observed.config))
      was_unlisted_ = true;
  }
  std::erase_if(ended_, [&observed](const auto& entry) {
    const gossip::MemberView* member = observed.heard(entry.first);
    if (member == nullptr)
      return true;
    return last_heard(*member) > entry.second.daemon ||
           observed.liveness.last_answer(entry.first) > entry.second.etcd;
  });
}

std::optional<TimePoint> Witness::end_of(const NodeId& node) const {
  const auto found = ended_.find(node);
  return found == ended_.end() ? std::nullopt : std::optional(found->second.daemon);
}

}  // namespace fluxpg::supervisor
