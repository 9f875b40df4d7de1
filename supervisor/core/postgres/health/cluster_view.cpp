#include "supervisor/core/postgres/health/cluster_view.hpp"

#include <algorithm>

#include "base/search.hpp"
#include "supervisor/core/postgres/health/diagnosis.hpp"
#include "supervisor/core/postgres/health/ports.hpp"
#include "supervisor/core/postgres/health/wear.hpp"

namespace fluxpg::supervisor::health {

using supervisor::MemberRow;
using supervisor::NodeStatus;

namespace {

constexpr Duration kOverdue = seconds(3);
constexpr std::size_t kMaxPositions = 1024;
constexpr std::uint64_t kWalPage = 8192;

std::string in_mb(std::uint64_t count) {
  return std::to_string(count) + " MB";
}

std::string name_in(const NodeStatus& status, const NodeId& node) {
  const MemberRow* row =
      find_where(status.members, [&node](const MemberRow& member) { return member.node == node; });
  return row == nullptr ? short_text(node) : row->name;
}

// PostgreSQL flushes whole pages of an open transaction. A standby cannot replay the record that
// such a page cuts in two.
std::uint64_t replayable_end(const Report& standby) {
  const bool cut =
      standby.received % kWalPage == 0 && standby.received - standby.replayed < 4 * kWalPage;
  return cut ? standby.received : standby.replayed;
}

void describe_member(const std::string& name, const Report& report, const Report* primary,
                     NodeStatus& status) {
  if (&report != primary && !report.fault.empty() && !report.down)
    status.add({"standby-fails", name, name + " does not work: " + report.fault});
  if (!report.stopped.empty()) {
    status.add({"process-stopped", name,
                "a signal or a debugger has stopped the " + report.stopped + " on " + name,
                report.only_session_stopped ? supervisor::Severity::kWarning
                                            : supervisor::Severity::kError});
  }
  if (report.lacks_module) {
    status.add({"module-missing", name,
                "PostgreSQL on " + name +
                    " runs without fluxpg's module, so it may show unconfirmed commits and cannot "
                    "serve the pool"});
  }
  describe_ports(name, report, status);
  if (report.lacks_mb != 0) {
    status.add({"disk-full", name,
                "the disk of " + name + " is full: free " + in_mb(report.lacks_mb) + " there" +
                    (report.fills.empty() ? "" : ". It holds " + report.fills)});
  }
  if (report.work.empty())
    return;
  const std::uint64_t total =
      report.total_mb == 0 && primary != nullptr ? primary->total_mb : report.total_mb;
  std::string what = name + " " + report.work;
  if (report.done_mb != 0)
    what += ": " + in_mb(report.done_mb);
  if (report.done_mb != 0 && report.done_mb <= total)
    what += " of " + in_mb(total) + ", " + std::to_string(100 * report.done_mb / total) + " %";
  using Kind = supervisor::Activity::Kind;
  status.doing.push_back(
      {what,
       "",
       {},
       report.work == kClones || report.work == kRestores ? Kind::kCopy : Kind::kOther,
       name,
       name + " " + report.work});
}

}  // namespace

Report gist_of(Report report) {
  // An upgrade compares where the WAL of the standbys ends once they have lost their stream.
  const bool wal_grows = report.primary || report.streams;
  if (wal_grows)
    report.received = report.replayed = 0;
  report.free_mb = report.done_mb = 0;
  report.fills.clear();
  report.marks.clear();
  return report;
}

void ClusterView::take(const NodeId& node, TimePoint heard, const Report& report, Duration age) {
  Heard& known = heard_[node];
  if (heard > known.at)
    doubts_.erase(node);
  const bool has_same_figures = age > Duration::zero() && report.received == known.report.received;
  known = {report, heard, report.received == known.report.received ? known.received_at : heard,
           heard - age};
  if (has_same_figures)
    return;
  const auto leader = heard_.find(primary());
  if (leader == heard_.end())
    return;
  // Between the rare reports of the primary, those of its standbys show how far it has come.
  const bool is_witness =
      leader->second.has_old_figures() && report.streams && report.received > flushed_by(kNever);
  if (node == leader->first || is_witness)
    note_flushed(report.received, known.figures_at);
}

// 0: not known.
std::uint64_t ClusterView::flushed_by(TimePoint time) const {
  const auto found = std::find_if(flushed_.rbegin(), flushed_.rend(),
                                  [time](const auto& each) { return each.second <= time; });
  return found == flushed_.rend() ? 0 : found->first;
}

void ClusterView::note_flushed(std::uint64_t end, TimePoint at) {
  flushed_.erase(flushed_.upper_bound(end), flushed_.end());  // of an earlier primary
  flushed_.try_emplace(end, at);
  if (flushed_.size() <= kMaxPositions)
    return;
  // Thins out the older half, so that a long lag gets less exact, and a short one does not.
  auto position = flushed_.begin();
  for (std::size_t i = 0; i < kMaxPositions / 4; ++i)
    position = flushed_.erase(std::next(position));
}

void ClusterView::take(const NodeId& node, TimePoint now, const SecondOpinion& opinion) {
  const bool of_disk = !opinion.disk.empty() && opinion.disk_ms >= opinion.postmaster_ms;
  if (!opinion.primary || (!of_disk && opinion.postmaster_ms == 0)) {
    doubts_.erase(node);
    return;
  }
  TimePoint since = now - milliseconds(of_disk ? opinion.disk_ms : opinion.postmaster_ms);
  // The fault may be one that the daemon reported before it fell silent, or that Patroni has
  // reported since.
  if (const auto last = heard_.find(node);
      last != heard_.end() && last->second.report.ailing_ms != 0)
    since = std::min(since, last->second.at - milliseconds(last->second.report.ailing_ms));
  if (const auto last = doubts_.find(node); last != doubts_.end() && since < last->second.at)
    since = std::min(since, last->second.since);
  // A primary sends only WAL that its disk has taken.
  for (const auto& [other, heard] : heard_) {
    if (of_disk && other != node && heard.report.streams)
      since = std::max(since, heard.received_at);
  }
  doubts_[node] = {
      of_disk ? "its disk " + opinion.disk : "PostgreSQL does not answer a new session", since,
      now};
}

void ClusterView::advance(TimePoint now) {
  now_ = now;
  const auto is_old = [now](const auto& entry) { return now - entry.second.at > kFresh; };
  std::erase_if(heard_, is_old);
  std::erase_if(doubts_, is_old);
}

NodeId ClusterView::primary() const {
  NodeId newest;
  const Report* best = nullptr;
  const auto rank = [](const Report& report) { return std::pair(report.timeline, report.answers); };
  for (const auto& [node, heard] : heard_) {
    if (heard.report.primary && (best == nullptr || rank(heard.report) > rank(*best)))
      newest = node, best = &heard.report;
  }
  return newest;
}

const Report* ClusterView::report_of(const NodeId& node) const {
  const auto found = heard_.find(node);
  return found == heard_.end() ? nullptr : &found->second.report;
}

bool ClusterView::needs_opinion(const MemberRow& member) const {
  const auto leader = heard_.find(primary());
  if (leader != heard_.end() && now_ - leader->second.at > kOverdue)
    return member.node == leader->first;
  if (leader != heard_.end() && leader->second.report.fit)
    return false;
  return member.node && !heard_.contains(member.node) &&
         (member.gossip != gossip::State::kAlive || doubts_.contains(member.node));
}

supervisor::PrimarySick ClusterView::verdict(const NodeId& self, Duration patience) const {
  // If no other node works either, the cause is a shared one.
  const auto has_heir = [this](const NodeId& node) {
    return std::ranges::any_of(heard_, [&node](const auto& other) {
      return other.first != node && other.second.report.fit;
    });
  };
  for (const NodeId& node : {self, primary()}) {
    const Report* report = report_of(node);
    if (report != nullptr && !report->sick.empty() && has_heir(node))
      return {node, report->sick};
  }
  for (const auto& [node, doubt] : doubts_) {
    if (doubt.at - doubt.since >= patience && has_heir(node))
      return {node, doubt.why};
  }
  return {};
}

bool ClusterView::too_many_are_full() const {
  const auto full = std::ranges::count_if(heard_, [](const auto& entry) {
    return entry.second.report.lacks_mb != 0 && !entry.second.report.has_margin;
  });
  return full != 0 && 2 * full >= std::ssize(heard_);
}

std::uint64_t ClusterView::wanted_checkpoint() const {
  std::uint64_t highest = 0;
  for (const auto& [node, heard] : heard_)
    highest = std::max(highest, heard.report.wants_checkpoint);
  return highest;
}

std::vector<std::pair<NodeId, const Report*>> ClusterView::reports() const {
  std::vector<std::pair<NodeId, const Report*>> all;
  all.reserve(heard_.size());
  for (const auto& [node, heard] : heard_)
    all.emplace_back(node, &heard.report);
  return all;
}

std::vector<std::uint64_t> ClusterView::damage_ids() const {
  std::vector<std::uint64_t> ids;
  for (const auto& [node, heard] : heard_) {
    if (heard.report.damage_id != 0)
      ids.push_back(heard.report.damage_id);
    if (heard.report.wants_sound_copy != 0)
      ids.push_back(heard.report.wants_sound_copy);
  }
  std::ranges::sort(ids);
  return ids;
}

bool ClusterView::is_verified(const NodeId& source, const NodeId& node) const {
  const Report *sound = report_of(source), *damaged = report_of(node);
  return sound != nullptr && damaged != nullptr && sound->damage_id == 0 && !sound->doubts_pages &&
         contains(sound->verified_for, damaged->damage_id);
}

std::optional<supervisor::Vitals> ClusterView::vitals_of(const NodeId& node) const {
  const auto found = heard_.find(node);
  return found == heard_.end() ? std::nullopt : std::optional(vitals_of(found->second));
}

supervisor::Vitals ClusterView::vitals_of(const Heard& heard) const {
  const Report& report = heard.report;
  const Report* leader = report_of(primary());
  supervisor::Vitals out;
  out.answers = report.answers;
  out.primary = &report == leader;
  out.commits = out.primary && report.commits();
  out.streams = report.streams;
  out.received_lsn = report.received;
  out.replayed_lsn = report.replayed;
  out.free_bytes = report.free_mb << 20;
  out.disk_full = report.lacks_mb != 0;
  for (const auto& [port, fault] : report.ports)
    out.ports[port] = fault.empty();
  if (report.primary || report.replayed == 0 || leader == nullptr)
    return out;
  // Only positions of the same moment can be compared.
  const bool are_apart = heard.has_old_figures() || heard_.at(primary()).has_old_figures();
  const std::uint64_t flushed = are_apart ? flushed_by(heard.figures_at) : leader->received;
  const std::uint64_t end = std::min(replayable_end(report), flushed);
  const auto missing = flushed_.upper_bound(end);
  out.lag_bytes = flushed - end;
  out.lag_seconds =
      missing == flushed_.end() ? 0 : std::max(0.0, to_seconds(heard.figures_at - missing->second));
  return out;
}

void ClusterView::describe(NodeStatus& status) const {
  NamedReports reports;
  for (MemberRow& member : status.members) {
    const auto heard = heard_.find(member.node);
    if (heard == heard_.end())
      continue;
    member.vitals = vitals_of(heard->second);
    describe_member(member.name, heard->second.report, report_of(primary()), status);
    reports.emplace_back(member.name, &heard->second.report);
  }
  describe_pages(reports, status);
  describe_settings(reports, status);
  describe_writes(status);
}

void ClusterView::describe_writes(NodeStatus& status) const {
  const Report* leader = report_of(primary());
  if (leader == nullptr)
    return describe_silent_primary(status);
  status.writable = leader->commits();
  const std::string name = name_in(status, primary());
  if (leader->busy) {
    status.warn(
        "primary-busy", name,
        "the primary " + name +
            " is busy: many more sessions compute than it has cores, so all statements are slow");
  }
  if (leader->refuses && leader->fit) {
    status.add({"writes-refused", name,
                "the primary " + name +
                    " refuses writes, because a disk is full. Reads work. Free space with BEGIN "
                    "READ WRITE; DROP TABLE ...; COMMIT "
                    "or with TRUNCATE in its place. Writes then return by themselves"});
  } else if (!leader->sick.empty()) {
    status.add({"primary-sick", name, "the primary " + name + " is sick: " + leader->sick});
  } else if (!leader->commits()) {
    status.add({"cannot-commit", name,
                "a new session cannot commit on the primary " + name + ": " + leader->fault});
  } else if (leader->alone && status.commits == supervisor::Commits::kUnknown &&
             status.members.size() > 1 && status.problems.empty()) {
    // Patroni's keys are read later.
    status.add({"one-disk", "", "no standby confirms the commits of the primary " + name + " yet"});
  }
}

void ClusterView::describe_silent_primary(NodeStatus& status) const {
  for (const auto& [node, doubt] : doubts_) {
    if (doubt.at - doubt.since < kTooLong)
      continue;
    status.writable = false;
    const std::string name = name_in(status, node);
    return status.add({"cannot-commit", name,
                       "a new session cannot commit on the primary " + name + ": " + doubt.why});
  }
  const MemberRow* announced = find_where(status.members, [](const MemberRow& member) {
    return member.postgres == supervisor::PostgresRole::kPrimary && !member.vitals;
  });
  const auto* witness = find_where(heard_, [&status](const auto& entry) {
    return entry.first != status.self && entry.second.report.hears_primary;
  });
  const bool followed =
      std::ranges::any_of(heard_, [](const auto& entry) { return entry.second.report.streams; });
  if (announced != nullptr && witness != nullptr)
    status.writable = witness->second.report.primary_commits;
  if (announced == nullptr && !followed)
    status.writable = false;
  if (!status.writable.value_or(false) && status.problems.empty())
    status.add({"no-primary", "", "no primary reports that it can commit"});
}

}  // namespace fluxpg::supervisor::health
