// Turns the answers of PostgreSQL, PgBouncer and the backup program into metrics. No I/O.
#pragma once

#include "supervisor/daemon/output/report/report.hpp"

namespace fluxpg::daemon::metrics {

using Readings = std::vector<report::Reading>;
using Rows = std::vector<std::vector<std::string>>;

// Reads only memory and the list of databases, so it waits for no application's lock.
std::string postgres_query();
Readings postgres_readings(const Rows& rows);

// From the answers to SHOW POOLS and SHOW SESSIONS. Sums up all pools, because clients choose their
// names.
Readings pool_readings(const Rows& rows, const Rows& sessions);
Readings backup_readings(const supervisor::NodeStatus& status);

}  // namespace fluxpg::daemon::metrics
