// What both a member's row in `status` and the problems say about a node.
#pragma once

#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

bool alive_and_leaving(const NodeId& node, const Observation& facts);
// Empty if the node's etcd works, or if its daemon does not answer either.
std::string silent_etcd(const Now& now, const Observation& facts, const NodeId& node);

}  // namespace fluxpg::supervisor
