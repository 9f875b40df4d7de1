// Turns this node's variables into what the agent may know of them.
#pragma once

#include "supervisor/core/interface/variables.hpp"
#include "supervisor/daemon/os/node_files.hpp"

namespace fluxpg::daemon {

supervisor::VariablesRead own_variables(const Settings& settings, const ClusterKeys& keys);

}  // namespace fluxpg::daemon
