// Decides which of two news about a member wins.
#pragma once

#include "gossip/core/member.hpp"

namespace fluxpg::gossip {

enum class News : std::uint8_t {
  kOld,       // already known, or outdated
  kConfirms,  // the same suspicion, perhaps from another member
  kNewer,     // replaces what is known
};

// A higher incarnation wins, because only the member itself can raise it. Within one incarnation
// the worse state wins: alive < suspect < dead or left. So the order of arrival does not matter.
News compare(Incarnation known, State known_state, Incarnation heard, State heard_state);

}  // namespace fluxpg::gossip
