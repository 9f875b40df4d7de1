// Tries the ports of the other nodes, and asks their daemons whether they share the secret and the
// time.
#pragma once

#include <vector>

#include "supervisor/cli/doctor/finding.hpp"

namespace fluxpg::doctor {

void check_peers(daemon::Settings settings, const std::vector<std::string>& addresses,
                 const Tell& tell);

// `ahead` is the other clock's lead over this node's.
Finding judge_clock(const std::string& other, Duration ahead);

}  // namespace fluxpg::doctor
