// Finds two nodes that use one id, and decides which of them keeps its etcd stopped.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/endpoint.hpp"
#include "base/ids.hpp"
#include "base/time.hpp"

namespace fluxpg::supervisor {

class DuplicateIds {
 public:
  // Gossip repeats a conflict every few seconds while it lasts. `known`: the address that gossip
  // has for this id. True: it is new.
  bool heard(TimePoint now, const NodeId& id, const Endpoint& other, bool own,
             const Endpoint& known);
  // This node's etcd answers. A node whose etcd answered before it heard of its copy is the
  // original, and may start etcd again.
  void serves() { original_ = original_ || !copied_; }
  // A copy never starts its etcd, even if the other node falls silent: that one may only be cut off
  // from here.
  bool keeps_etcd_down() const { return copied_ && !original_; }
  std::vector<std::string> problems(TimePoint now) const;

 private:
  struct Conflict {
    std::string text;
    TimePoint first;
    TimePoint last;
    bool own = false;
  };
  bool shown(const Conflict& conflict, TimePoint now) const;

  std::map<NodeId, Conflict> conflicts_;
  bool copied_ = false;
  bool original_ = false;
};

}  // namespace fluxpg::supervisor
