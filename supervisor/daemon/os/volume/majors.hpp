// Which major versions of PostgreSQL this image has, and which one this node runs.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "supervisor/daemon/config/config.hpp"

namespace fluxpg::daemon {

std::vector<std::uint32_t> carried_majors(const Settings& settings);  // the oldest first
// That of POSTGRES_VERSION. 0: it is not set, or names none.
std::uint32_t wanted_major(const Settings& settings);
std::uint32_t major_of_data(const Settings& settings);  // 0: there is no data, or it does not tell
std::uint32_t major_for_creation(const Settings& settings);
// That of the data if the image has it, or else that for a new database.
std::uint32_t running_major(const Settings& settings);
std::string running_programs(const Settings& settings);

// Why this image cannot start the data, and why it cannot make a new database. Empty: it can.
std::string other_postgres_version(const Settings& settings);
std::string missing_wanted_version(const Settings& settings);

}  // namespace fluxpg::daemon
