// Lists the logical replication slots of a primary, or a standby's copies of them.
#pragma once

#include "supervisor/daemon/probes/probe.hpp"

namespace fluxpg::daemon {

class SlotsProbe {
 public:
  explicit SlotsProbe(const ProbeContext& around) : around_(around), session_(around.context) {}
  // Call it once a second.
  void look();

 private:
  void take(const SqlRows& rows);

  const ProbeContext& around_;
  SqlSession session_;
  TimePoint asks_at_{};
};

}  // namespace fluxpg::daemon
