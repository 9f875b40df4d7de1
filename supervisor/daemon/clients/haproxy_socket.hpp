// Asks HAProxy and the router over their unix sockets, without blocking the daemon.
#pragma once

#include "supervisor/daemon/os/context.hpp"

namespace fluxpg::daemon {

using SocketAnswer = Expected<std::string, std::string>;
// Sends one command. `done` gets the answer.
using AskHaproxy =
    std::function<void(const std::string& command, std::function<void(SocketAnswer)> done)>;

AskHaproxy haproxy_socket(const Context& context);
// The same for another program that answers one line, and closes.
void ask_socket(const Context& context, const std::string& path, const std::string& command,
                std::function<void(SocketAnswer)> done);

}  // namespace fluxpg::daemon
