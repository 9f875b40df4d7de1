// Writes the text of `fluxpgctl status`. The most urgent facts come first: the health, the
// problems, and what the cluster does about them.
#include <algorithm>
#include <cmath>
#include <format>
#include <functional>
#include <map>

#include "base/check.hpp"
#include "base/names.hpp"
#include "base/text.hpp"
#include "supervisor/daemon/output/report/decision.hpp"
#include "supervisor/daemon/output/report/text.hpp"

namespace fluxpg::report {
namespace {

using supervisor::Health;

std::string plural(std::size_t count, const char* one, const char* many) {
  return std::to_string(count) + " " + (count == 1 ? one : many);
}

std::string health(const NodeStatus& s, const TextOptions& options) {
  switch (s.health()) {
    case Health::kHealthy:
      return paint("HEALTHY", Color::kGood, options);
    case Health::kDegraded:
      return paint("DEGRADED", Color::kWarning, options);
    case Health::kMajorityLost:
      return paint("MAJORITY LOST", Color::kBad, options);
  }
  CHECK(false);
}

std::string headline(const NodeStatus& s) {
  if (s.voters == 0)
    return "no etcd voter is known yet";
  std::string text =
      std::to_string(s.voters_live) + " of " + plural(s.voters, "voter live", "voters live");
  if (s.health() == Health::kMajorityLost)
    return std::format("{}, {} are needed: etcd accepts no change", text, s.voters / 2 + 1);
  if (s.failures_survivable <= 0)
    return text + ", survives NO further failure";
  return text + ", survives " +
         plural(static_cast<std::size_t>(s.failures_survivable), "more failure", "more failures");
}

std::string second_line(const NodeStatus& s, std::size_t width) {
  std::string text = "evictions ";
  text += fluxpg::name_of(
      s.evictions, {"enforced", "in SHADOW: this node removes no other", "PAUSED by an operator"});
  const Names known = names(s);
  text += ", remover " + (s.remover ? name_of(*s.remover, known) : std::string("none"));
  text += ", epoch " + std::to_string(s.epoch.value) + ", as seen by " +
          (s.self_name.empty() ? short_text(s.self) : s.self_name);
  text = wrapped(printable(text), width, 0);
  if (s.version.empty())
    return text;
  const std::string version = "(fluxpg " + printable(s.version) + ")";  // stays in one piece
  const std::size_t last_line = text.size() - (text.rfind('\n') + 1);
  return text + (last_line + 1 + version.size() > width ? "\n" : " ") + version;
}

std::string failover(const NodeStatus& s) {
  if (s.health() == Health::kMajorityLost)
    return "no primary can be elected until a majority is back";
  if (s.slow_failover.empty())
    return "a dead primary is replaced within seconds";
  return "a dead primary is replaced after about 25 s: " + s.slow_failover;
}

std::string heading(const std::string& text, const TextOptions& options) {
  return paint(text, Color::kStrong, options) + "\n";
}

// Empty if there is no item.
template <class Items, class TextOf>
std::string list(const std::string& name, const Items& items, TextOf text_of,
                 const TextOptions& options) {
  std::string text;
  for (const auto& each : items)
    text += item(std::invoke(text_of, each), options);
  return text.empty() ? "" : heading("\n" + name, options) + text;
}

std::string activity(const supervisor::Activity& doing, const TextOptions& options) {
  std::string text = doing.what;
  if (!doing.waits_for.empty())
    text += " (waits for: " + doing.waits_for + ")";
  if (doing.waited)
    text += ", " + span(to_seconds(*doing.waited)) + " so far";
  return item(text, options);
}

std::string now(const NodeStatus& s, const TextOptions& options) {
  std::string text = heading("\nNow", options);
  if (s.open_decision) {
    const record::Record& open = *s.open_decision;
    text += item("open decision since " + utc(open.decided_at_ms) + ", rule " +
                     to_text(open.change.rule) + ": " + subject(open.change) + " " +
                     what_happened(open),
                 options);
  }
  for (const supervisor::Activity& doing : s.doing)
    text += activity(doing, options);
  if (s.doing.empty() && !s.open_decision)
    text += item("nothing is under way", options);
  return text;
}

std::string ballot(const supervisor::BallotView& b, const Names& known,
                   const TextOptions& options) {
  const std::string victim =
      b.victim_name.empty() ? to_text(b.victim) : b.victim_name + " (" + to_text(b.victim) + ")";
  std::string text = heading("\nLatest ballot", options);
  text += item(
      std::format("{}, {} ago: {}, {} of {} dead votes needed{}", victim, span(b.seconds_ago),
                  to_text(b.state), b.agreeing, b.needed, b.detail.empty() ? "" : "; " + b.detail),
      options);
  for (const verdict::Vote& vote : b.votes) {
    text += item(name_of(vote.node, known) + " (" + to_text(vote.voter) + ") says " +
                     to_text(vote.choice) + (vote.reason.empty() ? "" : ": " + vote.reason),
                 options);
  }
  return text;
}

std::string amount(std::uint64_t bytes) {
  if (bytes < 10'000)
    return std::to_string(bytes) + " B";
  if (bytes < 10'000'000)
    return std::to_string(bytes / 1000) + " kB";
  return bytes < 1'000'000'000 ? std::to_string(bytes / 1'000'000) + " MB" : gigabytes(bytes);
}

const char* service(const supervisor::Vitals& vitals) {
  if (!vitals.answers)
    return "does not answer";
  if (vitals.primary)
    return vitals.commits ? "commits" : "cannot commit";
  return vitals.streams ? "streams" : "does not stream";
}

// Empty if the last minute had nothing to count.
std::string local_share(const supervisor::LocalReads& reads) {
  if (!reads.trips.share)
    return "";
  const std::uint64_t crossed = reads.trips.primary_last_minute;
  // Rounding must not claim that nothing has crossed the network.
  const long percent = std::min(std::lround(100 * *reads.trips.share), crossed > 0 ? 99L : 100L);
  return std::format("{} % of trips, {}/min to primary", percent, crossed);
}

std::string local_reads(const supervisor::MemberRow& row) {
  if (!row.reads)
    return "off";
  if (row.vitals && row.vitals->primary)
    return "-";
  const std::string share = local_share(*row.reads);
  const std::string& why = row.reads->why;
  if (share.empty())
    return why.empty() ? "idle" : why;
  return why.empty() ? share : share + ": " + why;
}

std::string database(const NodeStatus& s, const TextOptions& options) {
  Table table({"NAME", "STATE", "LAG", "FREE", "TO PRIMARY", "LOCAL READS"});
  bool measured = false;
  for (const supervisor::MemberRow& row : s.members) {
    if (!row.vitals)
      continue;
    measured = true;
    const supervisor::Vitals& v = *row.vitals;
    const std::string lag = v.lag_bytes && v.lag_seconds
                                ? span(*v.lag_seconds) + ", " + amount(*v.lag_bytes)
                            : v.primary ? "-"
                                        : "?";
    const std::string round_trip = v.primary           ? "-"
                                   : row.round_trip_ms ? std::to_string(*row.round_trip_ms) + " ms"
                                                       : "?";
    table.add({row.name, service(v), lag, amount(v.free_bytes) + (v.disk_full ? ", FULL" : ""),
               round_trip, local_reads(row)});
  }
  const std::string major =
      s.postgres_major == 0 ? "" : " (PostgreSQL " + std::to_string(s.postgres_major) + ")";
  const std::string id =
      s.system_id.empty() ? "" : "  system identifier " + printable(s.system_id) + "\n";
  return measured ? heading("\nDatabase" + major, options) + table.text(options) + id : "";
}

// Empty unless the running nodes differ.
std::string versions(const NodeStatus& s, const TextOptions& options) {
  std::map<std::string, std::string> nodes_of;
  for (const supervisor::MemberRow& row : s.members) {
    if (row.version.empty() || row.gossip == gossip::State::kDead ||
        row.gossip == gossip::State::kLeft)
      continue;
    std::string& nodes = nodes_of[row.version];
    nodes += (nodes.empty() ? "" : ", ") + row.name;
  }
  const auto text_of = [](const auto& entry) { return entry.first + ": " + entry.second; };
  return nodes_of.size() < 2 ? "" : list("Versions differ", nodes_of, text_of, options);
}

std::string free_space(const supervisor::Volume& volume) {
  return std::format("{}: {} of {} free", volume.path, gigabytes(volume.free_bytes),
                     gigabytes(volume.bytes));
}

std::string last_decision(const record::Record& r, const TextOptions& options) {
  return heading("\nLast decision", options) +
         item(std::format("{}, epoch {}, rule {}: {} {}", utc(r.decided_at_ms), r.epoch.value,
                          to_text(r.change.rule), subject(r.change), what_happened(r)),
              options);
}

std::string dumps_line(const supervisor::DumpsView& dumps) {
  if (dumps.newest == 0)
    return "there is no nightly dump yet; dumps do not survive the loss of all hosts";
  const std::string age =
      dumps.age < -60 ? "has a date in the future"
                      : "is " + span(std::max(0.0, static_cast<double>(dumps.age))) + " old";
  return "the newest dump " + age + ", on " + plural(dumps.copies, "node", "nodes") +
         "; it does not survive the loss of all hosts";
}

}  // namespace

std::string status_text(const NodeStatus& s, const TextOptions& options) {
  std::string text = printable(s.app) + ": " + health(s, options) + ", " + headline(s) + "\n";
  if (s.commits == supervisor::Commits::kOneDisk)
    text += paint("commits are on one disk only", Color::kBad, options) + "\n";
  if (s.commits == supervisor::Commits::kWaiting)
    text += paint("commits wait for a standby", Color::kBad, options) + "\n";
  text += paint(second_line(s, options.width), Color::kFaint, options) + "\n";
  text += paint(wrapped(printable(failover(s)), options.width, 0), Color::kFaint, options) + "\n";
  if (s.dumps)
    text += paint(wrapped(dumps_line(*s.dumps), options.width, 0), Color::kFaint, options) + "\n";
  if (!s.backups.empty())
    text += paint(wrapped(printable(s.backups), options.width, 0), Color::kFaint, options) + "\n";
  text += list("Problems", s.problems, supervisor::with_code, options);
  text += list("Warnings", s.warnings, supervisor::with_code, options);
  text += list("Suggestions", s.suggestions, &supervisor::Suggestion::text, options);
  text += now(s, options);
  text += heading("\nMembers", options) + members_text(s, options) + versions(s, options) +
          database(s, options);
  text += list("Disk", s.volumes, free_space, options);
  if (s.ballot)
    text += ballot(*s.ballot, names(s), options);
  if (!s.history.empty())
    text += last_decision(s.history.front(), options);
  return text;
}

std::string waits_text(const NodeStatus& s, const std::string& member, const TextOptions& options) {
  std::string text;
  for (const supervisor::Activity& doing : s.doing) {
    if (!doing.node.empty() && (doing.node == member || is_called(s, member, doing.node)))
      text += activity(doing, options);
  }
  return text.empty() ? "" : heading("Now", options) + text;
}

std::string leave_text(const NodeStatus& s) {
  if (!s.leave)
    return "this node stays in the cluster";
  const supervisor::LeaveView& leave = *s.leave;
  using State = supervisor::LeaveView::State;
  if (leave.state == State::kLeft)
    return "left on " + utc(leave.since_ms) + "; `fluxpgctl leave --cancel` lets it join again";
  if (leave.state == State::kRefused)
    return "refused: " + leave.detail;
  return to_text(leave.state) + (leave.detail.empty() ? "" : ", waits for " + leave.detail);
}

int exit_code(const NodeStatus& snapshot) {
  return snapshot.health() == Health::kHealthy ? 0 : snapshot.health() == Health::kDegraded ? 1 : 2;
}

}  // namespace fluxpg::report
