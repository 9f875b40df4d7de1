// Asks the backup program what this cluster's repository holds.
#pragma once

#include "supervisor/daemon/os/context.hpp"

namespace fluxpg::daemon {

// The agent gets exactly one RepositorySeen.
void look_at_repository(const Context& context);
// Reads the output of `backup look`. Anything else is the error of a look that has failed.
supervisor::RepositorySeen repository_from(const std::string& output);

}  // namespace fluxpg::daemon
