// Decides whether this node's etcd may start beside live nodes with data of a foreign cluster.
//
// An old volume may return while another cluster serves the app. If its etcd started, the app would
// have two databases that both take writes. So a node keeps its etcd stopped while more nodes serve
// a foreign cluster than hold data of its own.
#pragma once

#include <string>
#include <vector>

#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

// True if the node's daemon confirmed in the last 25 s that its etcd works. Each daemon is asked
// twice in that time.
bool etcd_confirmed_recently(const Now& now, const Observation& observed, const NodeId& node);
// Why this node's etcd stays stopped beside them. Empty if it may start.
std::string blocked_by_larger_cluster(const Now& now, const Observation& observed);

}  // namespace fluxpg::supervisor
