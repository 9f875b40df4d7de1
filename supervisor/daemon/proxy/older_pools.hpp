// What the pools need while a node of 0.3.0 runs. Such a primary cannot report a client's state, so the pools then work as its own does:
// they share the sessions after each transaction, and track a list of settings.
#pragma once

#include <string>
#include <vector>

#include "supervisor/daemon/proxy/route_rules.hpp"

namespace fluxpg::runtime {

// With commas between them.
std::string tracked_settings();
// Asks for a digest of the values with which a session begins.
std::string settings_digest_query();
// True if shared sessions must be replaced after the second of these reports of a primary. Those of a new primary are new anyway.
bool outdates_sessions(const RouteReport& before, const RouteReport& now);
// Whether this node's clients keep their sessions from now on. They cannot go back to sharing, so once they keep them, only an older
// primary ends that.
bool may_keep_sessions(bool keeps_now, const std::vector<RouteNode>& nodes, const RouteReport& primary);

}  // namespace fluxpg::runtime
