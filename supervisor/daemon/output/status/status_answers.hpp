// Creates the daemon's answer to each verb of fluxpgctl.
#pragma once

#include <functional>
#include <string>

#include "base/signing.hpp"
#include "supervisor/core/interface/input.hpp"
#include "supervisor/core/interface/status.hpp"
#include "supervisor/daemon/output/status/status_protocol.hpp"

namespace fluxpg::daemon {

constexpr int kExitDegraded = 1;
constexpr int kExitUnknownMember = 4;
constexpr int kExitUsage = 64;

// Passes an operator's command to the agent.
using TellAgent = std::function<void(supervisor::OperatorCommand)>;

StatusReply answer(const StatusRequest& request, const supervisor::NodeStatus& snapshot,
                   const Signing& verifier, const TellAgent& tell);
// The answer while no agent runs yet. `why` says what the daemon waits for.
StatusReply answer_while_starting(const StatusRequest& request, const std::string& app,
                                  const std::string& why);

}  // namespace fluxpg::daemon
