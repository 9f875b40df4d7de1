// Moves this node to the cluster that has taken the place of its own.
//
// A node whose etcd has no leader archives its etcd data, and joins, in these cases:
// - A voter of its own cluster signed a recovery notice. The notice is read from the recovered
//   cluster's etcd. If an operator has ordered that recovery, the live nodes with data of the old
//   cluster must be too few to be its majority.
// - Another cluster has a primary of the same database. A restore leaves no notice.
// A node that finds a notice after a restart keeps its etcd stopped. Otherwise the old cluster
// would serve beside the new one.
// A majority that never stopped is left alone.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/condition_timer.hpp"
#include "supervisor/core/etcd/recovery/supersession_lookup.hpp"
#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/interface/status.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

class Rejoin {
 public:
  // True if this node has changed its cluster. The caller then forgets what it read of the old one.
  bool tick(const Now& now, const Observation& observed, const record::PatroniCluster& patroni,
            Effects& out);
  void handle(const Observation& observed, LookupRead purpose, const etcd::Result& result) {
    inquiry_.handle(observed, purpose, result);
  }
  // An operator confirmed that this node may archive its data of the old cluster, even if other
  // nodes hold such data.
  void rejoin() { told_ = true; }
  // No node has etcd's data any more, so this one becomes free to found a new cluster.
  void give_up_cluster(Effects& out);
  // True if a founder must ask other nodes before its etcd starts, because it does not know whether
  // its plan was committed.
  bool must_ask_before_start(const Now& now, const Observation& observed) const;
  bool knows_successor() const { return inquiry_.word().has_value(); }
  bool keeps_etcd_down() const { return keeps_down_; }
  const std::string& problem() const { return problem_; }
  bool needs_operator() const { return needs_operator_; }  // to run `recover --rejoin`
  const std::vector<Activity>& doing() const { return doing_; }

 private:
  bool learn(const Observation& observed, Effects& out) const;
  void report_foreign_clusters(const Now& now, const Observation& observed,
                               const std::vector<const gossip::NodeInfo*>& others);
  void yield_to_primary(const Now& now, const Observation& observed, Effects& out);
  void wait(const Now& now, const Observation& observed, const record::PatroniCluster& patroni,
            bool alone, Effects& out);
  bool give_way(const Now& now, const Observation& observed, Effects& out);

  SupersessionLookup inquiry_;
  bool told_ = false;
  std::optional<ClusterId> gives_way_to_;  // zero: to any cluster
  ConditionTimer is_outlived_;
  bool keeps_down_ = false;
  TimePoint few_since_ = kNever;
  TimePoint lives_since_ = kNever;
  TimePoint set_aside_at_{};
  std::string problem_;
  bool needs_operator_ = false;
  std::vector<Activity> doing_;
};

}  // namespace fluxpg::supervisor
