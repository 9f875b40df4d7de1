// The nodes of this cluster and their reports, as all rules see them. Who is the primary, and how
// far behind a standby is, is answered here. Only the rules of etcd's membership, which must work
// without reports, go by the role in a node's gossip instead: see observation.hpp.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <ranges>
#include <string>
#include <vector>

#include "supervisor/core/interface/node_report.hpp"
#include "supervisor/core/view/nodes.hpp"

namespace fluxpg::supervisor {

// An older part of a report says nothing. It is repeated every 2 s, or else comes with a grace.
template <class Part>
inline constexpr Duration kFreshFor = seconds(6);
// An attempt is given up without it, and its copy may fill the link or the disk.
template <>
inline constexpr Duration kFreshFor<UpgradeReport> = seconds(15);
// Their absence is a problem, or starts a copy, so one lost repetition must not count.
template <>
inline constexpr Duration kFreshFor<SlotsReport> = seconds(10);
template <>
inline constexpr Duration kFreshFor<health::DumpReport> = seconds(15);
constexpr Duration kReportIsKeptFor = minutes(2);

class ClusterView {
 public:
  template <class Part>
  using Parts = std::vector<std::pair<NodeId, const Part*>>;

  explicit ClusterView(const NodeId& self) : self_(self) {}

  // ---- Only the agent changes it. ----

  // The answers below speak of this moment.
  void advance(TimePoint now) { now_ = now; }
  // True if it says something else than the last one. This node's own parts come this way, too.
  bool take(TimePoint now, const ReportHeard& heard);
  void meet(ClusterId cluster, std::vector<NodeView> nodes, bool is_founding);
  void note_own_etcd(bool answers) { own_etcd_answers_ = answers; }
  // nullptr: Patroni's keys have not been read. `etcd_is_current`: a majority has answered lately.
  void read_leader(const record::PatroniCluster* patroni, bool etcd_is_current);

  // ---- The nodes ----

  const NodeId& self() const { return self_; }
  ClusterId cluster() const { return cluster_; }
  // Nodes of another cluster may have the same secret. They have no say here.
  bool is_ours(ClusterId cluster) const { return !cluster || !cluster_ || cluster == cluster_; }
  const std::vector<NodeView>& all_nodes() const { return nodes_; }
  auto nodes() const {
    return nodes_ |
           std::views::filter([this](const NodeView& node) { return is_ours(node.cluster); });
  }
  const NodeView* node(const NodeId& id) const;  // nullptr: it is none of nodes()
  std::string name_of(const NodeId& id) const;
  bool is_founding() const { return is_founding_; }  // the nodes are about to make their first etcd
  bool own_etcd_answers() const { return own_etcd_answers_; }

  // ---- Their reports ----

  // nullptr: there is no fresh one.
  template <class Part>
  const Part* part_of(const NodeId& node, Duration fresh_for = kFreshFor<Part>) const {
    static const std::size_t kIndex = ReportPart(std::optional<Part>()).index();
    const ReportPart* part = fresh_part(node, kIndex, fresh_for);
    const auto* said = std::get_if<std::optional<Part>>(part);
    return said != nullptr && *said ? &**said : nullptr;
  }
  template <class Part>
  Parts<Part> parts(Duration fresh_for = kFreshFor<Part>) const {
    Parts<Part> found;
    for (const auto& [node, author] : authors_) {
      if (const Part* part = part_of<Part>(node, fresh_for))
        found.emplace_back(node, part);
    }
    return found;
  }
  const health::Report* report_of(const NodeId& node) const {
    return part_of<health::Report>(node);
  }
  Parts<health::Report> reports() const { return parts<health::Report>(); }
  // When a node's health::Report last counted as arrived, and when its WAL last grew.
  TimePoint heard_at(const NodeId& node) const;
  TimePoint wal_grew_at(const NodeId& node) const { return authors_.at(node).wal_grew_at; }
  bool measures_database() const { return measures_database_; }  // false: no report has come yet

  // ---- The primary ----

  // Of the nodes that report to be one, that with the newest timeline, whether it works or not.
  // Zero: none does.
  NodeId primary() const;
  // The node that may be the primary, because it holds Patroni's leader key. Empty: none does.
  // nullopt: the key cannot be read.
  const std::optional<std::string>& leader() const { return leader_; }
  // primary(), if it has this name, answers, and its Patroni agrees. Otherwise zero.
  NodeId working_primary(const std::string& name) const;
  // Another node's report that tells of the primary, for when the own link to it is cut.
  const health::Report* witness_of_primary() const;

  // ---- Conclusions ----

  std::optional<Vitals> vitals_of(const NodeId& node) const;
  // True if the nodes that can take further writes are no majority. These would end the others'
  // PostgreSQL and etcd.
  bool too_many_are_full() const;
  // The highest position after which a standby needs a checkpoint; 0: none does.
  std::uint64_t wanted_checkpoint() const;
  // What all nodes must read their pages for: each Report::damage_id and Report::wants_sound_copy,
  // sorted.
  std::vector<std::uint64_t> damage_ids() const;
  // True if `source` has read all its pages since `node` found its damage, and has none.
  bool is_verified(const NodeId& source, const NodeId& node) const;

 private:
  struct Said {
    ReportPart part;
    TimePoint arrived{};
    Duration grace{};
  };
  struct Author {
    std::array<Said, kReportParts> report;
    ClusterId cluster;  // as its last part has named it
    ClusterId in_gossip = {};
    bool is_reached = true;  // so that its silence means that it has no news
    TimePoint last_word{};
    TimePoint wal_grew_at{};
  };

  TimePoint heard_at(const Author& author, const Said& said) const;
  const ReportPart* fresh_part(const NodeId& node, std::size_t index, Duration fresh_for) const;
  const Said& vitals_said(const NodeId& node) const { return authors_.at(node).report.front(); }
  bool has_old_figures(const NodeId& node) const {
    return heard_at(node) > vitals_said(node).arrived;
  }
  void note_flushed(const NodeId& node, const health::Report& report);
  std::uint64_t flushed_by(TimePoint time) const;

  NodeId self_;
  TimePoint now_{};
  ClusterId cluster_;
  std::vector<NodeView> nodes_;
  bool is_founding_ = false;
  bool own_etcd_answers_ = false;
  std::map<NodeId, Author> authors_;
  bool measures_database_ = false;
  std::optional<std::string> leader_;
  std::int64_t leader_revision_ = 0;
  TimePoint leader_is_new_until_{};
  std::map<std::uint64_t, TimePoint> flushed_;  // when the primary first reported each position
};

}  // namespace fluxpg::supervisor
