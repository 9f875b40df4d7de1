// Asks PostgreSQL for a sample, and reads its answer.
#pragma once

#include <optional>
#include <vector>

#include "supervisor/core/interface/findings.hpp"

namespace fluxpg::daemon {

std::string sample_query();
std::optional<supervisor::health::Sample> sample_from(
    const std::vector<std::vector<std::string>>& rows);
// Reads a value of synchronous_standby_names.
std::size_t standbys_needed(const std::string& names);

}  // namespace fluxpg::daemon
