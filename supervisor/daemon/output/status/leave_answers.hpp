// Answers `fluxpgctl leave`: passes the command to the agent, and reports the progress each time
// fluxpgctl asks.
#pragma once

#include <functional>

#include "supervisor/core/interface/input.hpp"
#include "supervisor/core/interface/status.hpp"
#include "supervisor/daemon/output/status/status_protocol.hpp"

namespace fluxpg::daemon {

StatusReply answer_leave(const StatusRequest& request, const supervisor::NodeStatus& snapshot,
                         const std::function<void(supervisor::OperatorCommand)>& tell);

}  // namespace fluxpg::daemon
