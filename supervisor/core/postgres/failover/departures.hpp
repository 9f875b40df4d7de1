// Cleans up after nodes that are gone for good.
//
// Each node writes its key in `promises/` when it starts. The remover deletes that key when the
// node is dead, unlisted and no member of etcd. That tells all others to drop its host names,
// routes, fences and replication slots. A node that returns writes its key again.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/interface/status.hpp"
#include "supervisor/core/observation/observation.hpp"
#include "supervisor/core/postgres/failover/failover_keys.hpp"

namespace fluxpg::supervisor {

class Departures {
 public:
  // Call it after each reading of the keys.
  void take_keys(const Now& now, const Observation& observed, const FailoverKeys& keys);
  void tick(const Now& now, const Observation& observed, const FailoverKeys& keys, bool is_remover,
            Effects& out);

  // Those that gossip still remembers.
  const std::set<NodeId>& nodes() const { return nodes_; }
  // Those that still have a replication slot.
  const std::vector<std::string>& slot_holders() const { return slot_holders_; }
  // True if this remover waits for the list to drop a silent node.
  bool awaits_list() const { return awaits_list_; }
  static void describe(const Now& now, const Observation& observed, const FailoverKeys& keys,
                       NodeStatus& out);

 private:
  std::set<NodeId> nodes_;
  std::vector<std::string> slot_holders_;
  bool awaits_list_ = false;
  TimePoint next_look_{};
};

}  // namespace fluxpg::supervisor
