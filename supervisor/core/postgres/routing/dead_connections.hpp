// Finds the connections whose other end has vanished, or that the network has dropped. Otherwise
// their clients would wait, and their transactions would keep their locks.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "supervisor/core/interface/routing.hpp"

namespace fluxpg::supervisor {

// Returns the dead connections of HAProxy and the pool, whichever end has opened them. `nodes` are
// the addresses of the other nodes.
std::vector<TcpConnection> dead_connections(const std::vector<TcpConnection>& connections,
                                            const std::set<std::string>& nodes);

}  // namespace fluxpg::supervisor
