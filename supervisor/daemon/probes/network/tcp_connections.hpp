// Asks the kernel how the TCP connections of this container fare.
#pragma once

#include <string>
#include <vector>

#include "base/expected.hpp"
#include "supervisor/core/interface/routing.hpp"

namespace fluxpg::daemon {

using supervisor::TcpConnection;

// The established ones of IPv4. The error is the system's text.
Expected<std::vector<TcpConnection>, std::string> tcp_connections();

}  // namespace fluxpg::daemon
