// Statuses of three nodes for the tests of events and alerts.
#pragma once

#include "supervisor/core/interface/status.hpp"

namespace fluxpg::daemon {

// node-0 is the primary.
inline supervisor::NodeStatus healthy_status(std::size_t self) {
  supervisor::NodeStatus status;
  status.app = "shop";
  status.voters = status.voters_live = 3;
  status.writable = true;
  status.leader_key = "node-0";
  for (int i = 0; i < 3; ++i) {
    supervisor::MemberRow& row = status.members.emplace_back();
    row.node.bytes[0] = static_cast<std::uint8_t>(i + 1);
    row.name = "node-" + std::to_string(i);
    row.gossip = gossip::State::kAlive;
    row.vitals.emplace().primary = i == 0;
    row.vitals->commits = i == 0;
  }
  status.self = status.members[self].node;
  status.self_name = status.members[self].name;
  return status;
}

inline void add_problem(supervisor::NodeStatus& status, const std::string& problem) {
  status.add({"standby-fails", "", problem, supervisor::Severity::kError, problem});
}

}  // namespace fluxpg::daemon
