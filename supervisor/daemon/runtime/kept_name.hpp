// Keeps this node's name in the file `name` beside its state.
#pragma once

#include "supervisor/core/interface/node_state.hpp"
#include "supervisor/daemon/config/config.hpp"
#include "supervisor/daemon/os/files.hpp"

namespace fluxpg::daemon {

// A node that has no data yet is named after its address. One of an earlier release is named after
// the last address in its state.
std::string kept_name(const Settings& settings, const supervisor::NodeState& state,
                      const NodeId& self, const std::string& address);
Done keep_name(const Settings& settings, const std::string& name);

}  // namespace fluxpg::daemon
