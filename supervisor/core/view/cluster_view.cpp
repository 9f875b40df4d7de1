#include "supervisor/core/view/cluster_view.hpp"

#include <algorithm>

#include "base/search.hpp"

namespace fluxpg::supervisor {

using health::Report;

namespace {

constexpr std::size_t kMostAuthors = 512;  // 100 nodes, and those that they have replaced
constexpr std::size_t kMaxPositions = 1024;
constexpr std::uint64_t kWalPage = 8192;
// A changed leader key shows that etcd has a majority, before its list of members does.
constexpr Duration kLeaderIsNewFor = seconds(7);

// PostgreSQL flushes whole pages of an open transaction. A standby cannot replay the record that
// such a page cuts in two.
std::uint64_t replayable_end(const Report& standby) {
  const bool cut =
      standby.received % kWalPage == 0 && standby.received - standby.replayed < 4 * kWalPage;
  return cut ? standby.received : standby.replayed;
}

}  // namespace

bool ClusterView::take(TimePoint now, const ReportHeard& heard) {
  advance(now);
  if (authors_.size() >= kMostAuthors && !authors_.contains(heard.node) && heard.node != self_)
    return false;
  const Report* before = report_of(heard.node);
  const std::uint64_t received_before = before == nullptr ? 0 : before->received;
  const auto known = std::ranges::find(nodes_, heard.node, &NodeView::id);
  const bool is_new = !authors_.contains(heard.node);
  Author& author = authors_[heard.node];
  if (is_new && known != nodes_.end())
    author.in_gossip = known->cluster;
  // Release 0.6.0 names no cluster in its reports.
  author.cluster = heard.cluster ? heard.cluster : author.in_gossip;
  author.last_word = now;
  Said& said = author.report.at(heard.part.index());
  const bool is_news = said.part != heard.part;
  if (is_news)
    said.part = heard.part;
  said.arrived = now;
  said.grace = heard.grace;

  const Report* report = report_of(heard.node);
  if (report == nullptr || &said != &vitals_said(heard.node))
    return is_news;
  measures_database_ = true;
  if (report->received != received_before)
    author.wal_grew_at = now;
  note_flushed(heard.node, *report);
  return is_news;
}

void ClusterView::meet(ClusterId cluster, std::vector<NodeView> nodes, bool is_founding) {
  cluster_ = cluster;
  nodes_ = std::move(nodes);
  is_founding_ = is_founding;
  std::erase_if(authors_, [this](const auto& each) {
    return each.first != self_ && now_ - each.second.last_word > 2 * kReportIsKeptFor;
  });
  for (auto& [id, author] : authors_) {
    const auto node = std::ranges::find(nodes_, id, &NodeView::id);
    author.is_reached = node != nodes_.end() && node->lives() && !node->is_cut();
    if (node == nodes_.end())
      continue;
    // Gossip names the cluster only of a node that has etcd data.
    author.in_gossip = node->cluster;
    if (node->cluster)
      author.cluster = node->cluster;
    if (id == self_)  // its last report may be older than a recovery
      author.cluster = cluster_;
    node->cluster = author.cluster;
  }
}

void ClusterView::read_leader(const record::PatroniCluster* patroni, bool etcd_is_current) {
  if (patroni == nullptr)
    return leader_.reset();
  if (patroni->leader_revision != leader_revision_)
    leader_is_new_until_ = now_ + kLeaderIsNewFor;
  leader_revision_ = patroni->leader_revision;
  if (!etcd_is_current && now_ >= leader_is_new_until_)
    return leader_.reset();
  leader_ = patroni->primary;
}

const NodeView* ClusterView::node(const NodeId& id) const {
  const auto found = std::ranges::find(nodes_, id, &NodeView::id);
  return id && found != nodes_.end() && is_ours(found->cluster) ? &*found : nullptr;
}

std::string ClusterView::name_of(const NodeId& id) const {
  const NodeView* found = node(id);
  return found == nullptr ? short_text(id) : found->name;
}

TimePoint ClusterView::heard_at(const Author& author, const Said& said) const {
  return author.is_reached ? std::min(now_, said.arrived + said.grace) : said.arrived;
}

TimePoint ClusterView::heard_at(const NodeId& node) const {
  return heard_at(authors_.at(node), vitals_said(node));
}

const ReportPart* ClusterView::fresh_part(const NodeId& node, std::size_t index,
                                          Duration fresh_for) const {
  const auto author = authors_.find(node);
  if (author == authors_.end() || !is_ours(author->second.cluster))
    return nullptr;
  const Said& said = author->second.report.at(index);
  // This node's own parts hold until it changes them. But two are measurements that rules act on,
  // and its daemon may have been held up since.
  const bool is_measured = std::holds_alternative<std::optional<Report>>(said.part) ||
                           std::holds_alternative<std::optional<PlacementReport>>(said.part);
  const bool ages = node != self_ || is_measured;
  return ages && now_ - heard_at(author->second, said) > fresh_for ? nullptr : &said.part;
}

NodeId ClusterView::primary() const {
  const auto rank = [](const Report* report) {
    return std::pair(report->timeline, report->answers);
  };
  NodeId newest;
  const Report* best = nullptr;
  for (const auto& [node, author] : authors_) {
    const Report* report = report_of(node);
    if (report == nullptr || !report->primary || (best != nullptr && rank(report) <= rank(best)))
      continue;
    newest = node;
    best = report;
  }
  return newest;
}

const Report* ClusterView::witness_of_primary() const {
  for (const auto& [node, report] : reports()) {
    if (node != self_ && report->hears_primary)
      return report;
  }
  return nullptr;
}

NodeId ClusterView::working_primary(const std::string& name) const {
  const NodeView* found = node(primary());
  if (found == nullptr || found->name != name || found->state != gossip::State::kAlive)
    return {};
  const bool works = report_of(found->id)->answers && found->patroni_role == PostgresRole::kPrimary;
  return works ? found->id : NodeId{};
}

void ClusterView::note_flushed(const NodeId& node, const Report& report) {
  const NodeId leading = primary();
  if (!leading)
    return;
  // Between the rare reports of the primary, those of its standbys show how far it has come.
  const bool is_witness =
      has_old_figures(leading) && report.streams && report.received > flushed_by(kNever);
  if (node != leading && !is_witness)
    return;
  flushed_.erase(flushed_.upper_bound(report.received), flushed_.end());  // of an earlier primary
  flushed_.try_emplace(report.received, now_);
  if (flushed_.size() <= kMaxPositions)
    return;
  // Thins out the older half, so that a long lag gets less exact, and a short one does not.
  auto position = flushed_.begin();
  for (std::size_t i = 0; i < kMaxPositions / 4; ++i)
    position = flushed_.erase(std::next(position));
}

// 0: not known.
std::uint64_t ClusterView::flushed_by(TimePoint time) const {
  const auto found = std::find_if(flushed_.rbegin(), flushed_.rend(),
                                  [time](const auto& each) { return each.second <= time; });
  return found == flushed_.rend() ? 0 : found->first;
}

std::optional<Vitals> ClusterView::vitals_of(const NodeId& node) const {
  const Report* report = report_of(node);
  if (report == nullptr)
    return std::nullopt;
  const NodeId leading = primary();
  Vitals out;
  out.answers = report->answers;
  out.primary = node == leading;
  out.commits = out.primary && report->commits();
  out.streams = report->streams;
  out.received_lsn = report->received;
  out.replayed_lsn = report->replayed;
  out.free_bytes = report->free_mb << 20;
  out.disk_full = report->lacks_mb != 0;
  for (const auto& [port, fault] : report->ports)
    out.ports[port] = fault.empty();
  if (report->primary || report->replayed == 0 || !leading)
    return out;
  // Only positions of the same moment can be compared.
  const TimePoint measured = vitals_said(node).arrived;
  const bool are_apart = has_old_figures(node) || has_old_figures(leading);
  const std::uint64_t flushed = are_apart ? flushed_by(measured) : report_of(leading)->received;
  const std::uint64_t end = std::min(replayable_end(*report), flushed);
  const auto missing = flushed_.upper_bound(end);
  out.lag_bytes = flushed - end;
  out.lag_seconds =
      missing == flushed_.end() ? 0 : std::max(0.0, to_seconds(measured - missing->second));
  return out;
}

bool ClusterView::too_many_are_full() const {
  const Parts<Report> all = reports();
  const auto full = std::ranges::count_if(
      all, [](const auto& each) { return each.second->lacks_mb != 0 && !each.second->has_margin; });
  return full != 0 && 2 * full >= std::ssize(all);
}

std::uint64_t ClusterView::wanted_checkpoint() const {
  std::uint64_t highest = 0;
  for (const auto& [node, report] : reports())
    highest = std::max(highest, report->wants_checkpoint);
  return highest;
}

std::vector<std::uint64_t> ClusterView::damage_ids() const {
  std::vector<std::uint64_t> ids;
  for (const auto& [node, report] : reports()) {
    if (report->damage_id != 0)
      ids.push_back(report->damage_id);
    if (report->wants_sound_copy != 0)
      ids.push_back(report->wants_sound_copy);
  }
  std::ranges::sort(ids);
  return ids;
}

bool ClusterView::is_verified(const NodeId& source, const NodeId& node) const {
  const Report* sound = report_of(source);
  const Report* damaged = report_of(node);
  return sound != nullptr && damaged != nullptr && sound->damage_id == 0 && !sound->doubts_pages &&
         contains(sound->verified_for, damaged->damage_id);
}

}  // namespace fluxpg::supervisor
