// Remembers for a day that this node has given up a way back. Each call may hang with the disk.
#pragma once

#include <string>

#include "supervisor/core/interface/disk.hpp"

namespace fluxpg::daemon {

// Does nothing if the disk is too full for an empty file.
void note_loss(const std::string& data_dir, supervisor::WayBack way);
// The loss of a dump ends with the next one.
std::optional<supervisor::WayBack> recent_loss(const std::string& data_dir, bool has_dump);

}  // namespace fluxpg::daemon
