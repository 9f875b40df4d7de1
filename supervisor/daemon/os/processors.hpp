// Reads how much processor time this container may use.
#pragma once

#include <string>

namespace fluxpg::daemon {

// The quota of the control group in cores, or 0 if it has none. `cgroup` is the mount point.
double processor_quota(const std::string& cgroup = "/sys/fs/cgroup");
// That quota, or else the number of cores on which this process may run.
double processor_limit();

// Gives the calling thread the priority of the clients' sessions, for good.
void yield_like_a_client();

}  // namespace fluxpg::daemon
