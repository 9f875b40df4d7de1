#include "supervisor/daemon/os/memory.hpp"

#include <unistd.h>

#include <algorithm>
#include <fstream>

namespace fluxpg::daemon {

std::uint64_t memory_limit(const std::string& cgroup) {
  auto limit = static_cast<std::uint64_t>(::sysconf(_SC_PHYS_PAGES)) *
               static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
  // Paths of cgroup version 2 and 1.
  for (const char* file : {"/memory.max", "/memory/memory.limit_in_bytes"}) {
    std::uint64_t bytes = 0;
    // The text "max" means no limit.
    if (std::ifstream(cgroup + file) >> bytes)
      limit = std::min(limit, bytes);
  }
  return limit;
}

std::uint64_t memory_kills(const std::string& cgroup) {
  for (const char* file : {"/memory.events", "/memory/memory.oom_control"}) {
    std::ifstream lines(cgroup + file);
    std::uint64_t count = 0;
    for (std::string name; lines >> name >> count;) {
      if (name == "oom_kill")
        return count;
    }
  }
  return 0;
}

}  // namespace fluxpg::daemon
