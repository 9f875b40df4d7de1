// Compares the nodes' copies of PostgreSQL data, if etcd's data is lost on all of them. The new
// cluster keeps their database.
//
// The furthest copy has the highest timeline, then the furthest end of the log on disk. This is
// also right after PostgreSQL was killed, when its last checkpoint is older. Each node announces
// its copy only while its PostgreSQL is stopped, so the numbers do not change.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "supervisor/core/interface/reasons/bootstrap.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

struct PostgresCopies {
  std::optional<verdict::DatabaseCopy>
      furthest;  // nullopt: no node has a copy, or there are doubts
  std::vector<Doubt> doubts;
};

PostgresCopies copies_among(const std::vector<const gossip::NodeInfo*>& nodes);
// True if the node's data has not changed since it promised the plan. `leader` has the copy that
// the plan keeps.
bool agrees(const gossip::NodeInfo& own, const verdict::FoundingPlan& plan,
            const gossip::NodeInfo* leader = nullptr);

}  // namespace fluxpg::supervisor
