// Finds the problems that the agent itself can see.
#pragma once

#include "supervisor/core/agent/status.hpp"

namespace fluxpg::supervisor {

// `out` already has its members and its numbers.
void tell_problems(const Now& now, const Observation& facts, const Parts& parts, NodeStatus& out);

bool alive_and_leaving(const NodeId& node, const Observation& facts);
// Empty if the node's etcd works, or if its daemon does not answer either.
std::string silent_etcd(const Now& now, const Observation& facts, const NodeId& node);

}  // namespace fluxpg::supervisor
