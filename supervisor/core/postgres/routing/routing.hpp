// Decides where this node's clients go, and when a primary that stops on purpose may do so: once
// all nodes hold new transactions, and the running ones have ended.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "supervisor/core/observation/observation.hpp"
#include "supervisor/core/postgres/routing/route_chooser.hpp"
#include "supervisor/core/view/cluster_view.hpp"

namespace fluxpg::supervisor {

class Routing {
 public:
  // Both must outlive this object.
  Routing(const ClusterView& view, const AgentConfig& config)
      : view_(&view), config_(&config), chooser_(config.replica_max_lag) {}

  void take(const ServerSeen& seen);
  void take(const Now& now, const PrimaryWillStop& stop, Effects& out);
  void take(const PoolDrained& drained) { drained_ = drained.hold; }
  void take(const PoolSeen& seen) { pinned_ = seen.pinned; }

  // The view must have it before decide().
  RouteReport report(const Now& now) const;
  // `has_news`: a RouteReport has changed. Without news, it decides once a second.
  void decide(const Now& now, const Observation& observed, const record::PatroniCluster& patroni,
              bool has_news, Effects& out);
  TimePoint next_deadline() const { return drains_until_; }

  const ServerSeen& server() const { return server_; }
  const ClientRoute& route() const { return set_.route; }
  LeaderWatch leader_watch() const { return leader_watch_; }
  void describe(const Now& now, NodeStatus& status) const;

 private:
  std::vector<RouteNode> gather() const;
  void set_route(const Now& now, SetRoute next, Effects& out);
  void let_primary_stop(const Now& now, const std::vector<RouteNode>& nodes, Effects& out);

  const ClusterView* view_;
  const AgentConfig* config_;
  RouteChooser chooser_;
  ServerSeen server_;
  std::uint64_t drained_ = 0;
  std::uint64_t pinned_ = 0;

  TimePoint decides_at_{};
  std::optional<std::string> leader_;  // at the last decision
  SetRoute set_;
  TimePoint changed_at_{};
  bool watches_closely_ = false;
  LeaderWatch leader_watch_ = LeaderWatch::kCalm;
  std::string held_by_;  // the last primary that had new transactions held
  TimePoint held_at_{};

  // This primary's own planned stop.
  std::uint64_t hold_ = 0;
  TimePoint holds_since_{};
  TimePoint drains_until_ = kNever;  // kNever: it does not wait
};

}  // namespace fluxpg::supervisor
