#include "supervisor/daemon/output/events/chronicler.hpp"

#include <algorithm>
#include <format>
#include <nlohmann/json.hpp>
#include <utility>

#include "base/search.hpp"
#include "supervisor/daemon/os/json.hpp"
#include "supervisor/daemon/os/plain_text.hpp"
#include "supervisor/daemon/output/report/decision.hpp"

namespace fluxpg::daemon::events {

using supervisor::MemberRow;
using supervisor::NodeStatus;

namespace {

constexpr Duration kNewsTravel = seconds(15);  // until each node has read a change in etcd
constexpr Duration kWritesPause = seconds(5);  // a shorter stop is part of a failover's event
constexpr Duration kWorkPauses = seconds(30);
constexpr std::ptrdiff_t kOldDecisions = 20;  // that a new node takes from etcd
constexpr std::size_t kMaxEventText = 600;

struct Work {
  const char* kind;
  std::string node;
  std::string text;
};

std::optional<Work> work_of(const supervisor::Activity& doing, const std::string& self) {
  using Kind = supervisor::Activity::Kind;
  const std::string& node = doing.node.empty() ? self : doing.node;
  if (doing.kind == Kind::kRepair)
    return Work{"repair", node, node + " replaces its unusable data"};
  if (doing.kind == Kind::kRestart)
    return Work{"restart", node, node + " restarts PostgreSQL on one node after the other"};
  if (doing.kind == Kind::kCopy)
    return Work{"clone", node, doing.brief};
  if (doing.kind == Kind::kMove)
    return Work{"placement", node, doing.brief};
  return std::nullopt;
}

std::string code_field(const supervisor::Problem& problem) {
  return std::string(R"("code":")") + problem.code.text() + '"';
}

nlohmann::json vote_details(const verdict::Vote& vote, const report::Names& names) {
  auto evidence = nlohmann::json::array();
  for (const verdict::Evidence& one : vote.evidence)
    evidence.push_back({{"kind", one.kind}, {"outcome", one.outcome}, {"ms", one.ms}});
  return {{"name", report::name_of(vote.node, names)},
          {"vote", to_text(vote.choice)},
          {"listing", to_text(vote.listing)},
          {"reason", vote.reason},
          {"evidence", evidence}};
}

timeline::Event decision_event(const record::Record& decision,
                               const supervisor::NodeStatus& status) {
  const record::Change& change = decision.change;
  const bool removal = change.kind == record::Kind::kRemove;
  const bool done = decision.outcome == record::Outcome::kDone;
  timeline::Event event;
  event.kind = !done ? "decision" : removal ? "removal" : "join";
  event.level = removal && !change.is_voluntary() ? "warning" : "info";
  event.node = change.name;
  event.text = report::subject(change) + " " + report::what_happened(decision) + ": " +
               (done ? change.reason : decision.detail);
  event.key =
      std::format("decision {} {}", to_text(decision.electorate.cluster), decision.epoch.value);
  event.unique = true;
  const report::Names names = report::names(status);
  const std::int64_t began_ms = decision.certificate.ballot.id
                                    ? unix_ms(decision.certificate.ballot.opened_at)
                                    : decision.decided_at_ms;
  nlohmann::json details{{"epoch", decision.epoch.value},
                         {"rule", to_text(change.rule)},
                         {"reason", change.reason},
                         {"outcome", report::outcome(decision)},
                         {"remover", report::name_of(decision.remover, names)},
                         {"voters", decision.electorate.voters.size()},
                         {"needed", decision.electorate.majority()},
                         {"votes", nlohmann::json::array()}};
  // Both times are of one clock.
  if (decision.closed_by == decision.remover && decision.closed_at_ms >= began_ms)
    details["seconds"] = static_cast<double>(decision.closed_at_ms - began_ms) / 1000;
  for (const verdict::Vote& vote : decision.certificate.votes)
    details["votes"].push_back(vote_details(vote, names));
  event.details = ascii_json(details);
  return event;
}

}  // namespace

timeline::Event& Chronicler::note(const std::string& kind, const char* level,
                                  const std::string& node, const std::string& text) {
  // A millisecond apart, the events of one look keep their order.
  noted_.push_back(
      {unix_ms(now_.wall) + std::ssize(noted_), kind, level, node, text, kind + " " + node});
  return noted_.back();
}

void Chronicler::note_members(const NodeStatus& status) {
  std::map<std::string, Known> present;  // after a lost disk, two rows have one name
  for (const MemberRow& row : status.members) {
    if (row.gossip != gossip::State::kAlive && row.gossip != gossip::State::kSuspect)
      continue;
    const Known before = members_[row.name];
    const bool replica = row.postgres == supervisor::PostgresRole::kUnknown
                             ? before.replica
                             : row.postgres == supervisor::PostgresRole::kReplica;
    present[row.name] = {true, replica};
  }
  for (const auto& entry : std::exchange(members_, present)) {
    if (!settled_)
      break;
    const std::string& name = entry.first;
    const Known before = entry.second, after = present[name];
    if (after.live && !before.live)
      note("alive", "info", name, name + " is alive");
    if (after.replica && before.live && !before.replica)
      note("replica", "info", name, name + " is now a replica");
    if (after.live)
      continue;
    const MemberRow* row = find_where(status.members, [&name](const MemberRow& one) {
      return one.name == name && !one.note.empty();
    });
    const char* verb = row != nullptr && row->goes_on_purpose ? " has stopped: " : " is dead: ";
    note("dead", "warning", name,
         name + verb + (row == nullptr ? "it does not answer" : row->note));
  }
}

void Chronicler::note_decisions(const NodeStatus& status) {
  const auto id = [](const record::Record& decision) {
    return std::pair(decision.electorate.cluster, decision.epoch);
  };
  const auto fresh = std::min(
      std::ranges::find(status.history, decided_, id) - status.history.begin(), kOldDecisions);
  const std::int64_t now_ms = unix_ms(now_.wall);
  for (auto i = static_cast<std::size_t>(fresh); i-- > 0;) {
    const record::Record& decision = status.history[i];
    timeline::Event event = decision_event(decision, status);
    event.hearsay = now_.boot - out_of_touch_ < kNewsTravel;
    // The record has the remover's clock, which may be wrong.
    const bool credible = decision.closed_at_ms <= now_ms &&
                          (event.hearsay || decision.closed_at_ms > now_ms - to_ms(kNewsTravel));
    event.at_ms = credible ? decision.closed_at_ms : now_ms + std::ssize(noted_);
    noted_.push_back(std::move(event));
    decided_ = id(decision);
  }
}

void Chronicler::note_work(const NodeStatus& status) {
  std::erase_if(work_,
                [this](const auto& entry) { return now_.boot - entry.second > kWorkPauses; });
  for (const supervisor::Activity& doing : status.doing) {
    const auto work = work_of(doing, status.self_name);
    const bool begins = work && work_.insert_or_assign(work->text, now_.boot).second;
    if (begins && (settled_ || work->node == status.self_name))
      note(work->kind, std::string_view(work->kind) == "repair" ? "warning" : "info", work->node,
           work->text);
  }
}

void Chronicler::note_upgrade(const NodeStatus& status) {
  const auto ends_it = [](const supervisor::Problem& each) {
    return each.code == "upgrade-failed" || each.code == "upgrade-refused";
  };
  const supervisor::Problem* end = find_where(status.warnings, ends_it);
  const std::string text = end != nullptr ? end->text : status.upgrade ? status.upgrade->step : "";
  const auto told = std::exchange(upgrade_, text);
  if (told != text && !text.empty())
    note("upgrade", end != nullptr ? "warning" : "info", "", text).key += text;
  if (status.postgres_major == 0)
    return;
  if (major_ != 0 && status.postgres_major > major_)
    note("upgrade", "info", "",
         std::format("{} now has PostgreSQL {}", status.app, status.postgres_major));
  major_ = status.postgres_major;
}

void Chronicler::note_cluster(const NodeStatus& status) {
  if (status.cluster && status.cluster != cluster_) {
    cluster_ = status.cluster;
    timeline::Event& event =
        note("cluster", "info", "", "etcd's cluster is now " + to_text(cluster_));
    event.key += to_text(cluster_);
    event.unique = event.hearsay = true;  // so the node that learned of it first gives the time
  }
  const auto evictions_before = std::exchange(evictions_, status.evictions);
  if (evictions_before != status.evictions && settled_)
    note("evictions", "info", "", std::string("evictions: ") + to_text(evictions_)).key +=
        to_text(evictions_);
}

void Chronicler::note_health(const NodeStatus& status) {
  Gravity gravity = gravity_of(status);
  if (gravity < Gravity::kUnwritable)
    writable_at_ = now_.boot;
  if (gravity == Gravity::kUnwritable && now_.boot - writable_at_ < kWritesPause)
    gravity = Gravity::kDegraded;
  const auto before = std::exchange(gravity_, gravity);
  if (before == gravity)
    return;
  const std::string state =
      name_of(gravity, {"is healthy", "is degraded", "cannot commit", "is without a majority"});
  std::string text = std::format("{} {}, {} of {} voters live", status.app, state,
                                 status.voters_live, status.voters);
  if (!status.problems.empty()) {
    text += ": " + status.problems.front().text;
    named_.insert(fingerprint(status.problems.front()));
  }
  timeline::Event& event =
      note("health", name_of(gravity, {"info", "warning", "critical", "critical"}), "", text);
  event.key += state;
  event.details = "{" + (status.problems.empty() ? "" : code_field(status.problems.front()) + ",") +
                  R"("health":")" + to_text(status.health()) +
                  (gravity < Gravity::kUnwritable ? "\"}" : R"(","writable":false})");
}

void Chronicler::note_problems(const NodeStatus& status) {
  if (status.health() == supervisor::Health::kMajorityLost)
    return;  // the other problems follow from that
  std::set<std::string> present;
  for (const supervisor::Problem& problem : status.problems) {
    const std::string id = *present.insert(fingerprint(problem)).first;
    if (!lasting_.lasts(id) || !named_.insert(id).second)
      continue;
    timeline::Event& event = note("problem", "warning", "", problem.text);
    event.key += id;
    event.details = "{" + code_field(problem) + "}";
  }
  lasting_.take(now_.boot, present, kProblemLasts);
  std::erase_if(
      named_, [&](const std::string& id) { return !present.contains(id) && !lasting_.lasts(id); });
}

std::vector<timeline::Event> Chronicler::look(const Now& now, const NodeStatus& status) {
  const bool was_away = now.boot - std::exchange(now_, now).boot > kNewsTravel;
  if (!started_ || was_away || status.voters == 0 ||
      status.health() == supervisor::Health::kMajorityLost)
    out_of_touch_ = now.boot;
  if (!started_) {
    started_ = now.boot;
    note("start", "info", status.self_name,
         "fluxpgd " + status.version + " started on " + status.self_name);
  }
  note_members(status);
  note_cluster(status);
  note_decisions(status);
  note_work(status);
  note_upgrade(status);
  settled_ = settled_ || status.health() == supervisor::Health::kHealthy ||
             now.boot - *started_ >= kSettle;
  if (settled_)
    note_health(status);
  note_problems(status);
  for (timeline::Event& event : noted_)
    event.text = plain_text(event.text, kMaxEventText);
  return std::exchange(noted_, {});
}

std::optional<timeline::Event> backup_event(supervisor::Figures figures, std::int64_t now_ms,
                                            bool on_primary) {
  const auto newest = static_cast<std::int64_t>(figures["newest"]),
             bytes = static_cast<std::int64_t>(figures["bytes"]);
  if (newest <= 0)
    return std::nullopt;
  const std::string text = "a backup of " + std::to_string(bytes / 1'000'000) + " MB is complete";
  timeline::Event event{std::min(newest, now_ms / 1000) * 1000, "backup", "info", "", text,
                        "backup " + std::to_string(newest)};
  event.details = ascii_json(nlohmann::json{{"bytes", bytes}});
  event.unique = true;
  event.hearsay = !on_primary;  // the time is of the primary's clock
  return event;
}

}  // namespace fluxpg::daemon::events
