// Finds this node's address and the other nodes as the daemon does, and then tries those.
#pragma once

#include "supervisor/cli/doctor/finding.hpp"

namespace fluxpg::doctor {

void check_network(const daemon::Settings& settings, const Tell& tell);

}  // namespace fluxpg::doctor
