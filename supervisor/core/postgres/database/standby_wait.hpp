// Decides when a primary without a streaming standby may commit alone.
//
// A commit waits as long as a second copy with every commit may return. So the primary goes on only
// when each standby of /sync is gone, has resigned, or is not wanted by the app. That also fences a
// primary that is cut off, because its standbys stay listed.
#pragma once

#include <string>

#include "base/condition_timer.hpp"
#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

// Each node runs this for its `status`, and the primary for its Patroni.
class StandbyWait {
 public:
  void tick(const Now& now, const Observation& observed, const record::PatroniCluster& cluster);
  // The revision of /sync under which this node may commit alone; 0: it may not.
  std::int64_t alone_under() const { return alone_under_; }
  // The standby that commits wait for, and until when at most. Empty: none.
  const std::string& awaited() const { return awaited_; }
  bool awaits_list() const { return waits_.holds(); }
  Duration left(const Now& now, const Observation& observed) const;

 private:
  std::int64_t revision_ = 0;
  ConditionTimer waits_;  // under that revision
  std::string awaited_;
  std::int64_t alone_under_ = 0;
};

// Lets the primary go on without this standby, if that has long been of no use.
class Resignation {
 public:
  void tick(const Now& now, const Observation& observed, bool streams, Effects& out);
  static bool holds(const Observation& observed);

 private:
  ConditionTimer fails_;
  ConditionTimer streams_;
};

}  // namespace fluxpg::supervisor
