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

class UpgradeReports {
 public:
  // `view` must outlive this object.
  explicit UpgradeReports(const ClusterView& view) : view_(&view) {}

  struct Leading {
    NodeId node;
    const UpgradeReport& report;
  };

  ClusterView::Parts<UpgradeReport> all() const { return view_->parts<UpgradeReport>(); }
  // nullptr: it has said nothing lately.
  const UpgradeReport* of(const NodeId& node) const { return view_->part_of<UpgradeReport>(node); }
  // The node whose attempt has come furthest. nullopt: none makes one.
  std::optional<Leading> leading() const;
  UpgradeStage stage() const {
    const auto found = leading();
    return found ? found->report.stage : UpgradeStage::kNone;
  }

  // What an attempt must wait for. Empty: nothing.
  std::string obstacle(const Now& now, const Observation& observed,
                       const record::PatroniCluster& cluster) const;

 private:
  const ClusterView* view_;
};

}  // namespace fluxpg::supervisor
