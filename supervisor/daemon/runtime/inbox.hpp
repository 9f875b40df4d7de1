// Holds the inputs that the agent has not handled yet.
#pragma once

#include <deque>
#include <utility>

#include "supervisor/core/interface/input.hpp"

namespace fluxpg::daemon {

using Inbox = std::deque<supervisor::Input>;
constexpr std::size_t kMaxInbox = 10'000;  // more means a flood

// A full inbox drops only what other nodes can cause without limit, and gossip repeats that. Every
// other input comes once, and a part may wait for it. The node's own requests and timers limit
// their number.
inline void enqueue(Inbox& inbox, supervisor::Input input) {
  const bool is_gossip = std::holds_alternative<supervisor::MessageReceived>(input) ||
                         std::holds_alternative<supervisor::ReportHeard>(input) ||
                         std::holds_alternative<supervisor::ConnectionLost>(input);
  if (!is_gossip || inbox.size() < kMaxInbox)
    inbox.push_back(std::move(input));
}

}  // namespace fluxpg::daemon
