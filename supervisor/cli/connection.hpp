// Sends one request to the daemon or the router over its unix socket.
#pragma once

#include <string>

#include "base/expected.hpp"
#include "supervisor/daemon/output/status/status_protocol.hpp"

namespace fluxpg::cli {

// The error says in one sentence why a daemon has not answered.
using Reply = Expected<daemon::StatusReply, std::string>;

// Waits at most two seconds.
Reply ask(const std::string& socket, const daemon::StatusRequest& request);
// Returns all that the other side sends before it closes the connection, within two seconds. The
// error is an errno.
Expected<std::string, int> ask_console(const std::string& socket, const std::string& line);

}  // namespace fluxpg::cli
