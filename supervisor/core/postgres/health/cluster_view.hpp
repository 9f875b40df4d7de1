// Combines the reports of all nodes: can the cluster commit, how far behind is each standby, and is
// the primary sick? No I/O.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "supervisor/core/interface/input.hpp"
#include "supervisor/core/interface/status.hpp"
#include "supervisor/core/interface/vitals_report.hpp"

namespace fluxpg::supervisor::health {

constexpr Duration kFresh = seconds(6);  // an older report says nothing; it is repeated every 2 s

// The report without the figures that change all the time on a sound node. A change of the rest is
// news.
Report gist_of(Report report);

class ClusterView {
 public:
  // `age`: see VitalsHeard.
  void take(const NodeId& node, TimePoint heard, const Report& report, Duration age = {});
  void take(const NodeId& node, TimePoint now, const SecondOpinion& opinion);
  // The functions below speak of this moment.
  void advance(TimePoint now);

  // The primary with the newest timeline; zero: none reports.
  NodeId primary() const;
  const Report* report_of(const NodeId& node) const;
  // True if this member's daemon is silent, and its PostgreSQL may be the primary.
  bool needs_opinion(const supervisor::MemberRow& member) const;
  supervisor::PrimarySick verdict(const NodeId& self, Duration patience) const;
  // True if the nodes that can take further writes are no majority. These would end the others'
  // PostgreSQL and etcd.
  bool too_many_are_full() const;
  // The highest position after which a standby needs a checkpoint; 0: none does.
  std::uint64_t wanted_checkpoint() const;
  // All nodes that have reported lately.
  std::vector<std::pair<NodeId, const Report*>> reports() const;
  // What all nodes must read their pages for: each Report::damage_id and Report::wants_sound_copy,
  // sorted.
  std::vector<std::uint64_t> damage_ids() const;
  // True if `source` has read all its pages since `node` found its damage, and has none.
  bool is_verified(const NodeId& source, const NodeId& node) const;
  std::optional<supervisor::Vitals> vitals_of(const NodeId& node) const;
  void describe(supervisor::NodeStatus& status) const;

 private:
  struct Heard {
    Report report;
    TimePoint at;
    TimePoint received_at;  // when its WAL last grew
    TimePoint figures_at;

    bool has_old_figures() const { return figures_at < at; }
  };
  struct Doubt {
    std::string why;
    TimePoint since;
    TimePoint at;
  };

  void note_flushed(std::uint64_t end, TimePoint at);
  std::uint64_t flushed_by(TimePoint time) const;
  supervisor::Vitals vitals_of(const Heard& heard) const;
  void describe_writes(supervisor::NodeStatus& status) const;
  void describe_silent_primary(supervisor::NodeStatus& status) const;

  TimePoint now_;
  std::map<NodeId, Heard> heard_;  // only fresh ones
  std::map<NodeId, Doubt> doubts_;
  std::map<std::uint64_t, TimePoint> flushed_;  // when the primary first reported each position
};

}  // namespace fluxpg::supervisor::health
