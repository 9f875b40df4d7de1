// Asks the kernel how the TCP connections of this container fare.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/endpoint.hpp"
#include "base/expected.hpp"
#include "base/time.hpp"

namespace fluxpg::daemon {

struct TcpConnection {
  std::uint16_t own_port = 0;
  Endpoint peer;
  Duration heard_ago{};  // any packet of the peer
  Duration sent_ago{};   // data, also repeated
  bool unacknowledged = false;
  unsigned unanswered_probes = 0;  // keep-alives, or questions whether the peer has room again
};

// The established ones of IPv4. The error is the system's text.
Expected<std::vector<TcpConnection>, std::string> tcp_connections();

}  // namespace fluxpg::daemon
