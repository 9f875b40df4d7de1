// Decides when this node gives up a last way back for the sake of writes. No I/O.
//
// The mistake that fills the disks is often the one to undo, and it fills all of them alike. So a
// way back goes after all else, only if that keeps writes going, and at another mark on each node.
// No node waits for another, because a disk can fill within seconds.
#pragma once

#include "base/condition_timer.hpp"
#include "supervisor/core/interface/disk.hpp"
#include "supervisor/core/view/cluster_view.hpp"

namespace fluxpg::supervisor {

// One measurement of the volume, also while PostgreSQL is down. Sizes are in bytes.
struct WayBackFacts {
  std::map<WayBack, std::uint64_t> ways;
  std::uint64_t size = 0;    // of the volume; 0: unknown
  std::uint64_t unused = 0;  // free, or in the reserve
  std::uint64_t yields = 0;  // WAL and temporary files, which give way first
};

class WayBackKeeper {
 public:
  // `view` must outlive this object.
  explicit WayBackKeeper(const ClusterView& view) : view_(&view) {}

  // Returns those that must go now.
  std::vector<WayBack> take(TimePoint now, const WayBackFacts& seen);

 private:
  std::uint64_t mark_of(std::uint64_t size) const;
  std::uint64_t expected_yields(TimePoint now, const WayBackFacts& seen);

  const ClusterView* view_;
  ConditionTimer full_;
  bool was_short_ = false;
  std::map<TimePoint, std::uint64_t> recent_yields_;
  TimePoint rests_until_{};
};

}  // namespace fluxpg::supervisor
