// Measures this node's volumes, and what holds its WAL. The less room is left, the more often.
#pragma once

#include "supervisor/daemon/clients/sql_session.hpp"
#include "supervisor/daemon/os/background_task.hpp"
#include "supervisor/daemon/probes/probe.hpp"

namespace fluxpg::daemon {

class DiskProbe {
 public:
  // The performers delete through the same `queue`, so a measurement sees what they have done.
  DiskProbe(const ProbeContext& around, BackgroundQueue& queue);
  void measure_wal_holders();

 private:
  TimePoint now() const { return around_.context.now().boot; }
  void measure();
  void take(supervisor::DiskSeen seen);
  void find_what_fills(const supervisor::health::Space& space);

  const ProbeContext& around_;
  BackgroundQueue& queue_;
  BackgroundTask search_{around_.context.timers};
  SqlSession session_{around_.context};
  std::uint64_t old_version_ = 0;  // bytes
  std::string fills_;
  TimePoint searches_at_{};
};

}  // namespace fluxpg::daemon
