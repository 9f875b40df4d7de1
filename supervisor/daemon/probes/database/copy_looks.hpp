// Asks what this cluster's backup repository holds, and where this node's own copy ends.
#pragma once

#include "supervisor/daemon/os/context.hpp"

namespace fluxpg::daemon {

// The agent gets exactly one RepositorySeen.
void look_at_repository(const Context& context, const supervisor::LookAtRepository& look);
// Reads the output of `backup look`. Anything else is the error of a look that has failed.
supervisor::RepositorySeen repository_from(const std::string& output);

// The agent gets a CopySeen, unless the WAL cannot be read.
void read_copy(const Context& context);

}  // namespace fluxpg::daemon
