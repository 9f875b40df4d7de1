// Decides whether the cluster's programs need cores that the clients do not use.
//
// Such cores keep them running among hundreds of computing sessions. But they are few, and other
// containers may be using them, which slows a failover. A failover is the work of the standbys, so
// a standby with few sessions uses all cores. A primary does not wait for sessions, because it
// would be replaced if its programs starved.
#pragma once

#include <optional>

#include "base/condition_timer.hpp"
#include "supervisor/core/interface/findings.hpp"

namespace fluxpg::supervisor::health {

class OwnCores {
 public:
  // `sample` is nullopt while PostgreSQL does not answer.
  void look(const std::optional<Sample>& sample, TimePoint now);
  bool are_needed() const { return are_needed_; }

 private:
  bool are_needed_ = true;  // the daemon may have restarted beside a busy primary
  TimePoint loaded_until_{};
  ConditionTimer no_standby_;
};

}  // namespace fluxpg::supervisor::health
