// Finds the connections whose other end has vanished, or that the network has dropped. Otherwise
// their clients would wait, and their transactions would keep their locks.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "supervisor/daemon/proxy/tcp_connections.hpp"

namespace fluxpg::daemon {

// Returns the dead connections of the users `owners`, whichever end has opened them. `nodes` are
// the addresses of the other nodes.
std::vector<TcpConnection> dead_connections(const std::vector<TcpConnection>& connections,
                                            const std::set<uid_t>& owners,
                                            const std::set<std::string>& nodes);

}  // namespace fluxpg::daemon
