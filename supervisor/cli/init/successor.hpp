// The variables with which a new component takes the place of an old server, and what its clients
// must change.
#pragma once

#include <string>
#include <vector>

#include "supervisor/cli/init/old_source.hpp"

namespace fluxpg::init {

// NAME=VALUE, as for --set. The user's own assignments come last, so they win.
Expected<std::vector<std::string>, std::string> assignments_of_successor(
    const OldSource& source, const std::vector<std::string>& own);

// Lines without a secret. They are computed from the final settings, so they also hold after --set.
std::string advice_for_successor(const OldSource& source, const daemon::Settings& settings);

}  // namespace fluxpg::init
