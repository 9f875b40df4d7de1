// Reads how much processor time this container may use, and shares it.
#pragma once

#include <string>

namespace fluxpg::runtime {

// The quota of the control group in cores, or the number of cores that this process may run on if
// that is less. `cgroup` is the mount point.
double processor_limit(const std::string& cgroup = "/sys/fs/cgroup");

// Gives the calling thread the priority of the clients' sessions, for good.
void yield_like_a_client();

}  // namespace fluxpg::runtime
