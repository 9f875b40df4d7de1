#include "supervisor/core/observation/list_relay.hpp"

#include <algorithm>

namespace fluxpg::supervisor {

namespace {
constexpr Duration kOwnPollsFailFor = seconds(15);  // the first retry has failed, too
constexpr Duration kUrgentRequests = seconds(4);
constexpr Duration kCalmRequests = seconds(30);
}  // namespace

void ListRelay::take(const Now& now, const Observation& observed, const discovery::Answer& answer,
                     Effects& out) {
  const auto* good = std::get_if<discovery::Good>(&answer);
  const auto askers = std::exchange(askers_, {});
  if (good == nullptr) {
    fails_since_ = std::min(fails_since_, now.boot);
    return;
  }
  fails_since_ = kNever;
  // A copy cannot tell of unreadable rows, so its receiver would take the list for complete.
  if (good->unreadable > 0)
    return;
  gossip::ListCopy copy{good->backend, {}, observed.instances};
  for (const discovery::Row& row : good->rows)
    copy.rows.push_back({row.address, row.running_since});
  for (const auto& [node, route] : askers)
    out.push(Send{route, copy});
}

void ListRelay::tick(const Now& now, const Observation& observed, bool is_urgent, Effects& out) {
  if (observed.config.listing.from_nodes || fails_since_ == kNever ||
      now.boot - fails_since_ < kOwnPollsFailFor ||
      now.boot - asked_at_ < (is_urgent ? kUrgentRequests : kCalmRequests))
    return;
  std::vector<Endpoint> others;
  for (const auto& [id, member] : observed.gossip.members()) {
    if (member.state == gossip::State::kAlive && member.info.protocol)
      others.push_back(member.info.gossip_endpoint());
  }
  if (others.empty())
    return;
  asked_at_ = now.boot;
  out.push(Send{others[turn_++ % others.size()], gossip::ListRequest{observed.self()}});
}

discovery::Good answer_from(const gossip::ListCopy& copy) {
  discovery::Good answer{copy.backend, {}};
  for (const gossip::ListRow& row : copy.rows)
    answer.rows.push_back({.address = row.address, .running_since = row.running_since});
  return answer;
}

}  // namespace fluxpg::supervisor
