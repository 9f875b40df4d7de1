// Reads how much memory and processor time this container may use.
#pragma once

#include <cstdint>
#include <string>

namespace fluxpg::daemon {

// The limit of the control group, or the machine's memory if that is less. `cgroup` is the mount
// point.
std::uint64_t memory_limit(const std::string& cgroup = "/sys/fs/cgroup");
// How many processes of this container the kernel has killed for lack of memory.
std::uint64_t memory_kills(const std::string& cgroup = "/sys/fs/cgroup");

// The quota of the control group in cores, or 0 if it has none.
double processor_quota(const std::string& cgroup = "/sys/fs/cgroup");
// That quota, or else the number of cores on which this process may run.
double processor_limit();

// Gives the calling thread the priority of the clients' sessions, for good.
void yield_like_a_client();

}  // namespace fluxpg::daemon
