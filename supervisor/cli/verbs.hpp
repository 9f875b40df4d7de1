// Runs the commands of fluxpgctl. Functions that return an int return the exit code.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "supervisor/cli/all_nodes.hpp"

namespace fluxpg::cli {

// Sends a request to a daemon.
using Ask = std::function<Reply(const daemon::StatusRequest&)>;

// Sets the request's width and colors, if standard output is a terminal.
void look_at_terminal(daemon::StatusRequest& request);
int once(const Ask& ask, const daemon::StatusRequest& request);
// Waits until a leave, a switchover or a restart has ended. Prints a line each time it waits for
// something else.
int follow(const Ask& ask, daemon::StatusRequest request);
// Prints a line for each change in the cluster, until Ctrl-C. With `json`, prints the whole new
// status instead.
int watch(const Ask& ask, bool json);
// Prints the views of all nodes, and whether they agree.
int compare_all(const Target& target, bool json);

// Names the node that a change from another machine affects, and asks for confirmation. Returns an
// exit code if the change must not be made.
std::optional<int> confirm(AllNodes& nodes, const daemon::StatusRequest& change, bool yes);

}  // namespace fluxpg::cli
