// Reads how much memory this container may use.
#pragma once

#include <cstdint>
#include <string>

namespace fluxpg::daemon {

// The limit of the control group, or the machine's memory if that is less. `cgroup` is the mount
// point.
std::uint64_t memory_limit(const std::string& cgroup = "/sys/fs/cgroup");
// How many processes of this container the kernel has killed for lack of memory.
std::uint64_t memory_kills(const std::string& cgroup = "/sys/fs/cgroup");

}  // namespace fluxpg::daemon
