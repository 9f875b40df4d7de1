// What the nodes, this one included, have said about an upgrade, and whether all are ready for one.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

// All nodes arrive at the same result, in whatever order they hear each other. Attempts on another
// database are ignored.
UpgradeAttempts merged(UpgradeAttempts own, const UpgradeAttempts& other);

// The live nodes that are listed, or whose Patroni is in the cluster.
std::vector<const gossip::NodeInfo*> upgrade_participants(const Now& now,
                                                          const Observation& observed,
                                                          const record::PatroniCluster& cluster);

class UpgradeReports {
 public:
  // True if it is news.
  bool take(const UpgradeHeard& heard);
  void forget_old(const Now& now);

  const std::map<NodeId, UpgradeHeard>& all() const { return heard_; }
  const UpgradeReport* of(const NodeId& node) const;  // nullptr: it has said nothing lately
  // The node whose attempt has come furthest. nullptr: none makes one.
  const UpgradeHeard* leading() const;
  UpgradeStage stage() const {
    return leading() == nullptr ? UpgradeStage::kNone : leading()->report.stage;
  }

  // What an attempt must wait for. Empty: nothing.
  std::string obstacle(const Now& now, const Observation& observed,
                       const record::PatroniCluster& cluster) const;

 private:
  std::map<NodeId, UpgradeHeard> heard_;
};

}  // namespace fluxpg::supervisor
