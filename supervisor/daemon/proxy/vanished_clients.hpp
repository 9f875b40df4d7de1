// Finds the connections whose other end has vanished, so that their transactions do not keep their
// locks.
//
// Keep-alives rest while data waits to be delivered, and the kernel then takes a quarter of an
// hour. TCP_USER_TIMEOUT would also end a live client that stops reading.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "supervisor/daemon/proxy/tcp_connections.hpp"

namespace fluxpg::daemon {

// Returns ADDRESS:PORT of the vanished peers that are connected to one of `ports`. `nodes` are the
// addresses of the other nodes.
std::set<std::string> vanished_clients(const std::vector<TcpConnection>& connections,
                                       const std::set<std::uint16_t>& ports,
                                       const std::set<std::string>& nodes);

}  // namespace fluxpg::daemon
