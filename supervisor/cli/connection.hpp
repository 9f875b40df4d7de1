// Sends one request to the daemon over its unix socket.
#pragma once

#include <optional>
#include <string>

#include "supervisor/daemon/status/status_protocol.hpp"

namespace fluxpg::ctl {

// Returns nullopt if there is no complete answer within two seconds. `why` is then one sentence that names the socket.
std::optional<runtime::StatusReply> ask(const std::string& socket, const runtime::StatusRequest& request, std::string& why);

}  // namespace fluxpg::ctl
