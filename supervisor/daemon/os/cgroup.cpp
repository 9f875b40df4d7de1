#include "supervisor/daemon/os/cgroup.hpp"

#include <fluxpg/contract.h>
#include <sched.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <thread>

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

// Without a quota, version 2 of the control groups writes "max", and version 1 writes -1.
double processor_quota(const std::string& cgroup) {
  double quota = 0;
  double period = 0;
  if (!(std::ifstream(cgroup + "/cpu.max") >> quota >> period)) {
    std::ifstream(cgroup + "/cpu/cpu.cfs_quota_us") >> quota;
    std::ifstream(cgroup + "/cpu/cpu.cfs_period_us") >> period;
  }
  return quota > 0 && period > 0 ? quota / period : 0;
}

double processor_limit() {
  if (const double quota = processor_quota(); quota > 0)
    return quota;
  cpu_set_t cores{};
  if (::sched_getaffinity(0, sizeof cores, &cores) == 0)
    return CPU_COUNT(&cores);
  return std::max(1U, std::thread::hardware_concurrency());
}

// On Linux, each thread has a priority of its own.
void yield_like_a_client() {
  ::setpriority(PRIO_PROCESS, 0, FLUXPG_PRIORITY_OF_CLIENTS);
}

}  // namespace fluxpg::daemon
