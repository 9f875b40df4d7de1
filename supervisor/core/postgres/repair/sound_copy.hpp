// The rule for every loss of a copy: another node must be known to have a sound one.
//
// A damaged page goes unnoticed until something reads it. So a copy counts as sound only if its
// node has read all pages since this node asked. Repair sets a database aside and deletes an old
// copy by this rule, and RoomKeeper discards WAL by it.
#pragma once

#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/view/cluster_view.hpp"

namespace fluxpg::supervisor {

class SoundCopy {
 public:
  // `view` must outlive this object.
  explicit SoundCopy(const ClusterView& view) : view_(&view) {}

  // `needed`: a loss waits for the answer.
  void tick(const Now& now, bool needed, Effects& out);
  // For this node's report. Each node that finds its pages sound repeats it. 0: there is none.
  std::uint64_t request() const { return id_; }
  // True if this node has the cluster's present data, and all its pages are sound.
  bool is_on(const NodeId& node) const;
  bool is_elsewhere() const;

 private:
  const ClusterView* view_;
  std::uint64_t id_ = 0;
  TimePoint needed_at_{};
};

}  // namespace fluxpg::supervisor
