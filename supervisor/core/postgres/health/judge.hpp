// Draws the conclusions from the nodes' reports: the primary is sick, or it is full.
#pragma once

#include "base/condition_timer.hpp"
#include "supervisor/core/interface/agent_config.hpp"
#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/postgres/health/cluster_view.hpp"

namespace fluxpg::supervisor {

class Judge {
 public:
  void take(const VitalsHeard& heard) {
    view_.take(heard.node, heard.at, heard.report, heard.age), has_heard_ = true;
  }
  void take(const Now& now, const OpinionHeard& heard) {
    view_.take(heard.node, now.boot, heard.opinion);
  }

  // While that is set, no primary is sick.
  void excuse_primary(bool is_down_on_purpose) { is_excused_ = is_down_on_purpose; }
  // nullopt: no primary is sick, and none was at the last call.
  std::optional<PrimarySick> verdict(const Now& now, const NodeId& self, const AgentConfig& config,
                                     Effects& out) {
    view_.advance(now.boot);
    const health::Report* own = view_.report_of(self);
    full_.set(own != nullptr && own->primary && own->answers && own->lacks_mb != 0, now.boot);
    PrimarySick found = is_excused_ ? PrimarySick{} : view_.verdict(self, config.sick_after);
    if (found.node && found.node != sick_)
      out.warn("The primary is sick: " + found.why + ".");
    return std::exchange(sick_, found.node) || found.node ? std::optional(std::move(found))
                                                          : std::nullopt;
  }
  // True once the standbys' reports show the last writes of this full primary.
  bool is_full(const Now& now) const { return full_.length(now.boot) >= seconds(5); }
  bool has_heard() const { return has_heard_; }  // false: this node measures no database
  const health::ClusterView& view() const { return view_; }

 private:
  health::ClusterView view_;
  NodeId sick_;
  ConditionTimer full_;
  bool has_heard_ = false;
  bool is_excused_ = false;
};

}  // namespace fluxpg::supervisor
