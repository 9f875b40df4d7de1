// Which nodes may vote, confirm commits and lead. A node does none of these while nodes with a
// better standing can.
#pragma once

#include <cstdint>

#include "base/names.hpp"
#include "gossip/core/member.hpp"

namespace fluxpg::supervisor {

// The best first. Gossip carries these numbers.
enum class Standing : std::uint8_t {
  kEligible,
  kSurplus,      // Flux lists enough older instances, so it may delete this one at any moment
  kUnreachable,  // most voters cannot open one of its ports
  kTwin,         // it has the address and the name of another node, and starts no Patroni
};

inline const char* to_text(Standing standing) {
  return name_of(standing, {"eligible", "surplus", "unreachable", "twin"});
}

// A node of an older release announces none, and counts as eligible.
inline Standing standing_of(const gossip::NodeInfo& node) {
  if (!node.roles)
    return Standing::kEligible;
  const bool is_known = node.roles->standing <= static_cast<std::uint32_t>(Standing::kTwin);
  return is_known ? static_cast<Standing>(node.roles->standing) : Standing::kSurplus;
}

inline bool steps_down(const gossip::NodeInfo& node) {
  return node.roles && node.roles->steps_down;
}

}  // namespace fluxpg::supervisor
