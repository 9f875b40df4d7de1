#include "supervisor/core/postgres/health/judge.hpp"

namespace fluxpg::supervisor {

namespace {
constexpr Duration kOverdue = seconds(3);  // a report of the primary
}  // namespace

void Judge::take(TimePoint now, const OpinionHeard& heard) {
  const NodeId& node = heard.node;
  const health::SecondOpinion& opinion = heard.opinion;
  const bool of_disk = !opinion.disk.empty() && opinion.disk_ms >= opinion.postmaster_ms;
  if (!opinion.primary || (!of_disk && opinion.postmaster_ms == 0))
    return forget_opinion(node);
  TimePoint since = now - milliseconds(of_disk ? opinion.disk_ms : opinion.postmaster_ms);
  // The fault may be one that the daemon reported before it fell silent, or that Patroni has
  // reported since.
  if (const health::Report* last = view_->report_of(node); last != nullptr && last->ailing_ms != 0)
    since = std::min(since, view_->heard_at(node) - milliseconds(last->ailing_ms));
  if (const auto last = doubts_.find(node); last != doubts_.end() && since < last->second.at)
    since = std::min(since, last->second.since);
  // A primary sends only WAL that its disk has taken.
  for (const auto& [other, report] : view_->reports()) {
    if (of_disk && other != node && report->streams)
      since = std::max(since, view_->wal_grew_at(other));
  }
  doubts_[node] = {
      of_disk ? "its disk " + opinion.disk : "PostgreSQL does not answer a new session", since,
      now};
}

std::optional<PrimarySick> Judge::verdict(TimePoint now, Duration patience, Effects& out) {
  std::erase_if(doubts_, [now](const auto& each) {
    return now - each.second.at > kFreshFor<health::Report>;
  });
  const health::Report* own = view_->report_of(view_->self());
  full_.set(own != nullptr && own->primary && own->answers && own->lacks_mb != 0, now);
  PrimarySick found = is_excused_ ? PrimarySick{} : sick_primary(patience);
  const NodeId before = std::exchange(sick_, found.node);
  if (found.node && found.node != before)
    out.warn("The primary is sick: " + found.why + ".");
  if (!found.node && !before)
    return std::nullopt;
  return found;
}

PrimarySick Judge::sick_primary(Duration patience) const {
  // If no other node works either, the cause is a shared one.
  const auto has_heir = [this](const NodeId& node) {
    return std::ranges::any_of(view_->reports(), [&node](const auto& other) {
      return other.first != node && other.second->fit;
    });
  };
  for (const NodeId& node : {view_->self(), view_->primary()}) {
    const health::Report* report = view_->report_of(node);
    if (report != nullptr && !report->sick.empty() && has_heir(node))
      return {node, report->sick};
  }
  for (const auto& [node, doubt] : doubts_) {
    if (doubt.at - doubt.since >= patience && has_heir(node))
      return {node, doubt.why};
  }
  return {};
}

bool Judge::needs_opinion(TimePoint now, const NodeView& node) const {
  const NodeId primary = view_->primary();
  if (primary && now - view_->heard_at(primary) > kOverdue)
    return node.id == primary;
  if (primary && view_->report_of(primary)->fit)
    return false;
  const bool is_silent = node.id && view_->report_of(node.id) == nullptr;
  return is_silent && (node.state != gossip::State::kAlive || doubts_.contains(node.id));
}

void Judge::describe(NodeStatus& status) const {
  if (view_->primary() || !view_->measures_database())
    return;
  for (const auto& [node, doubt] : doubts_) {
    if (doubt.at - doubt.since < health::kTooLong)
      continue;
    status.writable = false;
    const std::string name = view_->name_of(node);
    return status.add({"cannot-commit", name,
                       "a new session cannot commit on the primary " + name + ": " + doubt.why});
  }
  const bool is_announced = std::ranges::any_of(view_->nodes(), [this](const NodeView& node) {
    return node.patroni_role == PostgresRole::kPrimary && view_->report_of(node.id) == nullptr;
  });
  const auto reports = view_->reports();
  const health::Report* witness = view_->witness_of_primary();
  const bool is_followed =
      std::ranges::any_of(reports, [](const auto& each) { return each.second->streams; });
  if (is_announced && witness != nullptr)
    status.writable = witness->primary_commits;
  if (!is_announced && !is_followed)
    status.writable = false;
  if (!status.writable.value_or(false) && status.problems.empty())
    status.add({"no-primary", "", "no primary reports that it can commit"});
}

}  // namespace fluxpg::supervisor
