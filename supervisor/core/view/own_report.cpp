#include "supervisor/core/view/own_report.hpp"

#include <algorithm>
#include <utility>

namespace fluxpg::supervisor {

namespace {

constexpr Duration kBulletinRepeat = seconds(2);
constexpr std::int64_t kFullRateUpTo = 5;  // nodes
// A reader that misses a withdrawal would believe the old part until the end of its grace.
constexpr Duration kWithdrawalIsRepeatedFor = seconds(20);

// The gist of a part is what is left without the figures that change all the time. Only a change of
// it is news.
const auto& gist_of(const auto& part) {
  return part;
}

// Others choose their reader and a successor by the level of a lag, so that stays.
health::Report gist_of(health::Report report) {
  // An upgrade compares where the WAL of the standbys ends once they have lost their stream.
  const bool wal_grows = report.primary || report.streams;
  if (wal_grows)
    report.received = report.replayed = 0;
  report.free_mb = report.done_mb = 0;
  report.fills.clear();
  report.marks.clear();
  return report;
}

auto gist_of(const PlacementReport& report) {
  return std::tuple(report.primary_on, report.reads_locally, report.traffic.has_value());
}

auto gist_of(const LocalReads& reads) {
  return std::tuple(reads.why, reads.oldest_local_transaction > kLongTransaction);
}

bool has_same_gist(const ReportPart& before, const ReportPart& now) {
  const auto compare = [&before]<class Part>(const std::optional<Part>& next) {
    const auto& last = std::get<std::optional<Part>>(before);
    return last && next ? gist_of(*last) == gist_of(*next) : !last && !next;
  };
  return std::visit(compare, now);
}

// These grow with the cluster, and a move rests on minutes of their figures. So even the voters get
// them in turn.
bool figures_can_wait(const ReportPart& part) {
  return std::holds_alternative<std::optional<PlacementReport>>(part) ||
         std::holds_alternative<std::optional<LocalReads>>(part);
}

bool is_withdrawn(const ReportPart& part) {
  return std::visit([](const auto& said) { return !said; }, part);
}

bool takes_decisions(const NodeView& node) {
  return node.role == EtcdRole::kVoter || node.patroni_role == PostgresRole::kPrimary;
}

}  // namespace

template <class IsDue>
void OwnReport::send(TimePoint now, const Own& own, IsDue is_due, Effects& out) {
  std::vector<SendReport::Reader> due;
  for (auto& [id, reader] : readers_) {
    const Pace pace = pace_for(now, reader, own);
    Sent& last = reader.sent[own.part.index()];
    if (!is_due(pace, last))
      continue;
    last = {now, pace.pause};
    due.push_back({reader.node.endpoint, pace.grace});
  }
  if (!due.empty())
    out.push(SendReport{own.part, cluster_, std::move(due)});
}

void OwnReport::set(TimePoint now, const ReportPart& part, Effects& out) {
  // A first withdrawal is news, too, because it ends what this node said before its restart.
  const auto [found, is_first] = parts_.try_emplace(part.index());
  Own& own = found->second;
  if (!is_first && own.part == part)
    return;
  const bool is_news = is_first || !has_same_gist(own.part, part);
  own.part = part;
  if (is_news)
    own.news_at = now;
  send(
      now, own, [is_news](const Pace& pace, const Sent&) { return is_news || pace.is_full(); },
      out);
}

void OwnReport::meet(TimePoint now, ClusterId cluster, std::vector<NodeView> nodes) {
  cluster_ = cluster;
  std::erase_if(nodes, [](const NodeView& node) { return !node.lives(); });
  std::ranges::sort(nodes, {}, &NodeView::id);  // the same order on each node
  const auto own = std::ranges::find(nodes, self_, &NodeView::id);
  decides_ = own != nodes.end() && takes_decisions(*own);
  std::map<NodeId, Reader> before = std::exchange(readers_, {});
  for (auto node = nodes.begin(); node != nodes.end(); ++node) {
    if (node->id == self_)
      continue;
    const bool is_new = !before.contains(node->id);
    Reader reader = std::move(before[node->id]);
    const bool may_have_restarted = reader.node.incarnation != node->incarnation;
    const bool is_reached_again = reader.node.is_cut() && !node->is_cut();
    if (is_new || may_have_restarted || is_reached_again) {
      reader.since = now;
      reader.sent.clear();
    }
    reader.node = *node;
    reader.turn = (node - own + std::ssize(nodes)) % std::ssize(nodes);
    readers_.emplace(node->id, std::move(reader));
  }
}

void OwnReport::repeat(TimePoint now, Effects& out) {
  for (const auto& [index, own] : parts_) {
    const bool is_gone = is_withdrawn(own.part);
    if (is_gone && now - own.news_at > kWithdrawalIsRepeatedFor)
      continue;
    const auto is_due = [now, is_gone](const Pace& pace, const Sent& last) {
      if (!pace.is_full())
        return now - last.at >= last.pause;
      return !is_gone && now - last.at >= pace.pause;
    };
    send(now, own, is_due, out);
  }
}

// The readers without the full rate take turns, and together cost as much as one with it. So a
// node's traffic hardly grows with the cluster.
OwnReport::Pace OwnReport::pace_for(TimePoint now, const Reader& reader, const Own& own) const {
  const std::int64_t nodes = std::ssize(readers_) + 1;
  const bool both_decide = decides_ && takes_decisions(reader.node) && !figures_can_wait(own.part);
  if (nodes <= kFullRateUpTo || both_decide)
    return {kBulletinRepeat};
  const Duration round = nodes * kBulletinRepeat;
  const Duration until_turn =
      round - (now.time_since_epoch() + reader.turn * kBulletinRepeat) % round;
  // News can be lost, so the pauses after it begin short, and double.
  const Duration calm_for = now - std::max(own.news_at, reader.since);
  const Duration longest = std::clamp(calm_for, kBulletinRepeat, round);
  // The grace outlasts one lost repetition.
  return {std::clamp(until_turn, kBulletinRepeat, longest), longest + std::min(2 * longest, round)};
}

}  // namespace fluxpg::supervisor
