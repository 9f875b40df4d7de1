// Tells whether a folder of the container is a volume that outlasts it.
#pragma once

#include <string>

namespace fluxpg::daemon {

// Why the folder's files would not outlast the container; empty if they would.
std::string why_not_lasting(const std::string& folder);

}  // namespace fluxpg::daemon
