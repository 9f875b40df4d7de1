// Tells from the data directory how far a clone, a restore or a crash recovery is. It may hang with
// the disk.
#pragma once

#include <string>

#include "supervisor/core/interface/findings.hpp"

namespace fluxpg::daemon {

using supervisor::health::Progress;

// For a node whose PostgreSQL takes no sessions.
Progress progress_in(const std::string& data_dir);

}  // namespace fluxpg::daemon
