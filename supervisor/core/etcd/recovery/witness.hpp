// Tells a majority that ended from one that only fell silent.
//
// Silent voters may be cut off from this node, elect another primary and take commits before they
// lose their disks. Nothing on this node would show that. A host closes the connections of a
// process that ends, and a broken link does not. So this node's copy of etcd is the cluster's last
// state if the node was in touch with the majority until it saw those connections close.
#pragma once

#include <map>

#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

// When the node's daemon last gave a sign of life. TimePoint{}: never.
TimePoint last_heard(const gossip::MemberView& member);

class Witness {
 public:
  // To be called before gossip learns of it.
  void closed(const Now& now, const Observation& observed, const Endpoint& endpoint);
  void tick(const Now& now, const Observation& observed);
  // True if so many voters ended that the others are no majority, and none of them has been heard
  // since.
  bool saw_majority_end() const { return saw_; }

 private:
  struct End {
    TimePoint daemon;  // after these times, an answer means that the program runs
    TimePoint etcd;
  };
  std::map<NodeId, End> ended_;
  ClusterId cluster_;
  TimePoint in_touch_at_{};
  TimePoint ticked_at_{};
  bool saw_ = false;
};

}  // namespace fluxpg::supervisor
