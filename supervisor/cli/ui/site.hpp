// Answers the browser's requests from memory. None of them reaches a daemon, so the page can change
// nothing.
#pragma once

#include "base/http/server.hpp"
#include "supervisor/cli/ui/cluster_state.hpp"

namespace fluxpg::cli::ui {

// True for a Host header that can only mean the browser's own machine. A foreign site can point its
// own name at 127.0.0.1, and would then read the answers. Any port is right, because Docker and ssh
// forward from other ports.
bool is_loopback_host(std::string host);

http::Page respond(const http::Visit& visit, const ClusterState& state, const Now& now);

}  // namespace fluxpg::cli::ui
