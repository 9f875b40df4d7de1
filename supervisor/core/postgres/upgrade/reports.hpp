// What the nodes, this one included, have said about an upgrade, and whether all are ready for one.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "supervisor/core/observation/observation.hpp"
#include "supervisor/core/view/cluster_view.hpp"

namespace fluxpg::supervisor {

// All nodes arrive at the same result, in whatever order they hear each other. Attempts on another
// database are ignored.
UpgradeAttempts merged(UpgradeAttempts own, const UpgradeAttempts& other);

// The live nodes that are listed, or whose Patroni is in the cluster.
std::vector<const gossip::NodeInfo*> upgrade_participants(const Now& now,
                                                          const Observation& observed,
                                                          const record::PatroniCluster& cluster);

struct LeadingAttempt {
  NodeId node;
  const UpgradeReport& report;
};
// The attempt that has come furthest. nullopt: no node makes one.
std::optional<LeadingAttempt> leading_attempt(const ClusterView& view);
UpgradeStage leading_stage(const ClusterView& view);

// What an attempt must wait for. Empty: nothing.
std::string obstacle_to_upgrade(const Now& now, const Observation& observed,
                                const record::PatroniCluster& cluster, const ClusterView& view);

}  // namespace fluxpg::supervisor
