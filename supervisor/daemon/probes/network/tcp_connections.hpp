// Asks the kernel how the TCP connections of this container fare.
#pragma once

#include <string>
#include <vector>

#include "base/expected.hpp"
#include "supervisor/core/interface/routing.hpp"
#include "supervisor/daemon/os/context.hpp"

namespace fluxpg::daemon {

using supervisor::TcpConnection;

// The established ones of IPv4. The error is the system's text.
Expected<std::vector<TcpConnection>, std::string> tcp_connections();

// Tells the agent how the TCP connections of this container fare.
class ConnectionWatch {
 public:
  explicit ConnectionWatch(const Context& context) : context_(context) {}
  // Call it once a second.
  void look();

 private:
  const Context& context_;
  Trouble blind_{context_.log, "Dead connections are noticed again."};
  std::uint64_t looks_ = 0;
};

}  // namespace fluxpg::daemon
