#include "supervisor/core/etcd/recovery/foreign_cluster.hpp"

#include <algorithm>

namespace fluxpg::supervisor {

namespace {
// After the start, this node has asked each daemon twice.
constexpr Duration kAskedFor = seconds(25);
constexpr Duration kServing = seconds(25);
}  // namespace

bool etcd_confirmed_recently(const Now& now, const Observation& observed, const NodeId& node) {
  return now.boot - observed.liveness.last(node, TimePoint{}) < kServing;
}

std::string blocked_by_larger_cluster(const Now& now, const Observation& observed) {
  if (!observed.state.cluster())
    return "";
  const auto others = observed.members_of_other_clusters();
  const auto ours =
      1 + std::ranges::count_if(observed.gossip.members(), [&observed](const auto& entry) {
        return entry.second.state == gossip::State::kAlive &&
               entry.second.info.cluster == observed.state.cluster();
      });
  const auto serving = std::ranges::count_if(others, [&](const gossip::NodeInfo* info) {
    if (info->cluster == observed.state.recovered_from)
      return false;
    return now.boot - observed.started < kAskedFor ||
           etcd_confirmed_recently(now, observed, info->id);
  });
  if (serving <= ours)
    return "";
  return std::to_string(serving) + " nodes (" + others.front()->name + " …) serve etcd cluster " +
         to_text(others.front()->cluster) + ", and this node's data is of cluster " +
         to_text(observed.state.cluster()) +
         ": nothing is changed, and etcd and PostgreSQL stay down here";
}

}  // namespace fluxpg::supervisor
