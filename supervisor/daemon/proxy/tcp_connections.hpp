// Asks the kernel how the TCP connections of this container fare.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <vector>

#include "base/endpoint.hpp"
#include "base/expected.hpp"
#include "base/tcp_silence.hpp"

namespace fluxpg::daemon {

struct TcpConnection {
  std::uint16_t own_port = 0;
  Endpoint peer;
  uid_t owner = 0;  // the user who has opened or accepted it
  TcpSilence silence = {};

  // For HAProxy and PgBouncer. All connections to one server differ only in their own port.
  std::string name() const { return std::to_string(own_port) + "-" + to_text(peer); }
};

// The established ones of IPv4. The error is the system's text.
Expected<std::vector<TcpConnection>, std::string> tcp_connections();

}  // namespace fluxpg::daemon
