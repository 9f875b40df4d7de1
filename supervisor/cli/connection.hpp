// Sends one request to the daemon or the router over its unix socket.
#pragma once

#include <optional>
#include <string>

#include "base/expected.hpp"
#include "supervisor/daemon/output/status/status_protocol.hpp"

namespace fluxpg::cli {

// Returns nullopt if there is no complete answer within two seconds. `why` is then one sentence
// that names the socket.
std::optional<daemon::StatusReply> ask(const std::string& socket,
                                       const daemon::StatusRequest& request, std::string& why);
// Returns all that the other side sends before it closes the connection, within two seconds. The
// error is an errno.
Expected<std::string, int> ask_console(const std::string& socket, const std::string& line);

}  // namespace fluxpg::cli
