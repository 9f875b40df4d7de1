// Tells voters that ended from those that only fell silent.
//
// Silent voters may be cut off from this node, elect another primary and take commits before they
// lose their disks. Nothing on this node would show that. A host closes the connections of a
// process that ends, and a broken link does not. So this node's copy of etcd is the cluster's last
// state if the node was in touch with the majority until it saw enough connections close.
#pragma once

#include <map>
#include <optional>

#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

class Witness {
 public:
  // To be called before gossip learns of it.
  void closed(const Now& now, const Observation& observed, const Endpoint& endpoint);
  void tick(const Now& now, const Observation& observed);

  // When this node last had a majority. nullopt: it has not run ever since.
  std::optional<TimePoint> in_touch_at() const { return in_touch_at_; }
  // True if it has also been listed ever since, so that no other node has taken it for gone.
  bool has_watched() const { return in_touch_at_ && !was_unlisted_; }
  // When this node saw that one end, while it had a majority. nullopt: it did not, or that node has
  // been heard since.
  std::optional<TimePoint> end_of(const NodeId& node) const;

 private:
  struct End {
    TimePoint daemon;  // after these times, an answer means that the program runs
    TimePoint etcd;
  };
  std::map<NodeId, End> ended_;
  ClusterId cluster_;
  std::optional<TimePoint> in_touch_at_;
  TimePoint ticked_at_{};
  bool was_unlisted_ = false;
};

}  // namespace fluxpg::supervisor
