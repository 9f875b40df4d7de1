#include "supervisor/daemon/output/events/primary_changes.hpp"

#include <algorithm>
#include <format>
#include <nlohmann/json.hpp>

#include "base/search.hpp"
#include "supervisor/daemon/os/json.hpp"
#include "supervisor/daemon/os/plain_text.hpp"

namespace fluxpg::daemon::events {

using supervisor::MemberRow;
using supervisor::NodeStatus;
using supervisor::PostgresRole;

namespace {

// A node that saw the new primary as a standby so recently has seen the change.
constexpr Duration kWitnessed = seconds(20);
// A primary that works for longer after a hold has only restarted.
constexpr Duration kPlanHolds = seconds(5);

// The measurements come sooner than Patroni's key.
const MemberRow* acting_primary(const NodeStatus& status) {
  const auto measured = [](const MemberRow& row) {
    return row.gossip == gossip::State::kAlive && row.vitals && row.vitals->primary;
  };
  const MemberRow* found = find_where(status.members, measured);
  if (found == nullptr)
    return nullptr;
  return found->vitals->commits || (found->vitals->answers && status.leader_key == found->name)
             ? found
             : nullptr;
}

// Returns the same in words. The new primary measures the parts exactly, whereas this node only
// looks once a second.
std::string add_duration(const Succession& change, nlohmann::json& details) {
  if (change.replaced && !change.replaced->parts.empty()) {
    double sum_ms = 0;
    for (const record::TimePart& part : change.replaced->parts) {
      sum_ms += static_cast<double>(part.ms);
      details["parts"].push_back(
          {{"name", part.name}, {"seconds", static_cast<double>(part.ms) / 1000}});
    }
    details["seconds"] = sum_ms / 1000;
    const std::string text = record::to_text(change.replaced->parts);
    return " in " + text.substr(0, text.find(':'));
  }
  if (!change.gap)
    return "";
  const seconds gap = std::max(std::chrono::round<seconds>(*change.gap), seconds(1));
  details["seconds"] = gap.count();
  return " in about " + whole_seconds(gap);
}

// The caller sets the time.
timeline::Event succession_event(const Succession& change, ClusterId cluster) {
  const std::string key =
      std::format("primary {} {} {}", change.to, to_text(cluster), change.timeline);
  timeline::Event event{0, "primary", "info", change.to, change.to + " is the primary", key};
  event.unique = true;
  event.hearsay = !change.gap;
  nlohmann::json details{{"to", change.to}};
  if (!change.from.empty())
    details["from"] = change.from;
  if (change.replaced || change.kind == Succession::Kind::kFailover) {
    const std::string reason = change.replaced ? plain_text(record::reason(*change.replaced), 500)
                                               : "it lost Patroni's leader key";
    event.kind = "failover";
    event.level = "warning";
    event.text = change.to + " replaced " + change.from + " as the primary" +
                 add_duration(change, details) + ": " + reason;
    details["reason"] = reason;
    if (change.replaced)
      details["promised_by"] = change.replaced->promised_by;
  } else if (change.kind == Succession::Kind::kPlanned) {
    event.kind = "switchover";
    event.text = change.from + " handed over to " + change.to + add_duration(change, details);
  }
  event.details = ascii_json(details);
  return event;
}

}  // namespace

void PrimaryChanges::follow(TimePoint now, const NodeStatus& status) {
  for (const MemberRow& row : status.members) {
    if (row.name == primary_ && row.goes_on_purpose)
      planned_at_ = now;
    if (row.gossip != gossip::State::kAlive)
      continue;
    if (row.vitals ? !row.vitals->primary : row.postgres == PostgresRole::kReplica)
      standbys_[row.name] = now;
    if (row.name == primary_ &&
        (row.vitals ? row.vitals->commits : row.postgres == PostgresRole::kPrimary))
      worked_at_ = now;
  }
  std::erase_if(standbys_, [now](const auto& entry) { return now - entry.second > kWitnessed; });
  if (planned_at_ && worked_at_ - *planned_at_ > kPlanHolds)
    planned_at_.reset();
}

Succession PrimaryChanges::succession(TimePoint now, const NodeStatus& status,
                                      const std::string& to) const {
  Succession change;
  change.from = primary_;
  change.to = to;
  if (primary_.empty() || !standbys_.contains(to))
    return change;
  change.gap = now - worked_at_;
  // A node does not hear its own hold, and may have missed that of a node whose measurements it
  // lacks.
  const bool may_be_planned = std::ranges::any_of(status.members, [&](const MemberRow& row) {
    return row.name == primary_ &&
           (row.node == status.self || (row.gossip == gossip::State::kAlive && !row.vitals));
  });
  change.kind = planned_at_      ? Succession::Kind::kPlanned
                : may_be_planned ? Succession::Kind::kUnknown
                                 : Succession::Kind::kFailover;
  return change;
}

void PrimaryChanges::tell(const Now& now, const NodeStatus& status, bool at_once,
                          std::vector<timeline::Event>& out) {
  const record::ReplacedPrimary& replaced = status.replaced;
  if (!open_->from.empty() && replaced.name == open_->from &&
      replaced.leader_revision != old_replacement_)
    open_->replaced = replaced;
  const bool complete = open_->replaced
                            ? !open_->replaced->parts.empty()
                            : open_->from.empty() || open_->kind == Succession::Kind::kPlanned;
  timeline::Event event = succession_event(*open_, status.cluster);
  event.at_ms = opened_ms_;
  event.draft = !complete && !at_once && now.boot - opened_at_ < kAwaitParts;
  out.push_back(event);
  if (event.draft)
    return;
  if (!at_once || open_->replaced)
    old_replacement_ = replaced.leader_revision;
  open_.reset();
}

std::vector<timeline::Event> PrimaryChanges::look(const Now& now, const NodeStatus& status,
                                                  const TimelineOf& timeline_of) {
  std::vector<timeline::Event> out;
  follow(now.boot, status);
  const MemberRow* acting = acting_primary(status);
  // The first one needs Patroni's key: until this node has read etcd, it cannot tell an old record
  // from a new one.
  const bool is_new = acting != nullptr && acting->name != primary_ &&
                      (!primary_.empty() || status.leader_key == acting->name);
  const std::uint64_t number = is_new ? timeline_of(acting->node) : 0;
  if (number != 0) {
    if (open_)
      tell(now, status, true, out);
    open_ = succession(now.boot, status, acting->name);
    open_->timeline = number;
    opened_at_ = worked_at_ = now.boot;
    opened_ms_ = unix_ms(now.wall);
    primary_ = acting->name;
    planned_at_.reset();
  }
  if (open_)
    tell(now, status, false, out);
  return out;
}

}  // namespace fluxpg::daemon::events
