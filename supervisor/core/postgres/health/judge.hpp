// Draws the conclusions from the nodes' reports: the primary is sick, or it is full.
#pragma once

#include <map>
#include <optional>

#include "base/condition_timer.hpp"
#include "supervisor/core/interface/agent_config.hpp"
#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/view/cluster_view.hpp"

namespace fluxpg::supervisor {

class Judge {
 public:
  // `view` must outlive this object.
  explicit Judge(const ClusterView& view) : view_(&view) {}

  void take(TimePoint now, const OpinionHeard& heard);
  // The daemon of this node has reported, so its Patroni's opinion no longer counts.
  void forget_opinion(const NodeId& node) { doubts_.erase(node); }
  // While that is set, no primary is sick.
  void excuse_primary(bool is_down_on_purpose) { is_excused_ = is_down_on_purpose; }

  // nullopt: no primary is sick, and none was at the last call.
  std::optional<PrimarySick> verdict(TimePoint now, Duration patience, Effects& out);
  // True if this node's daemon is silent, and its PostgreSQL may be the primary.
  bool needs_opinion(TimePoint now, const NodeView& node) const;
  // True once the standbys' reports show the last writes of this full primary.
  bool is_full(const Now& now) const { return full_.length(now.boot) >= seconds(5); }
  const ClusterView& view() const { return *view_; }
  // Tells whether writes work while no primary reports.
  void describe(NodeStatus& status) const;

 private:
  struct Doubt {
    std::string why;
    TimePoint since;
    TimePoint at;
  };

  PrimarySick sick_primary(Duration patience) const;

  const ClusterView* view_;
  std::map<NodeId, Doubt> doubts_;  // of primaries whose daemon is silent
  NodeId sick_;
  ConditionTimer full_;
  bool is_excused_ = false;
};

}  // namespace fluxpg::supervisor
