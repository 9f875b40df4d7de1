#include "supervisor/daemon/output/events/details.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "supervisor/daemon/os/json.hpp"
#include "supervisor/daemon/os/plain_text.hpp"
#include "supervisor/daemon/output/report/decision.hpp"

namespace fluxpg::daemon::events {

namespace {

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

}  // namespace

timeline::Event succession_event(const Succession& change, ClusterId cluster) {
  const std::string key =
      "primary " + change.to + " " + to_text(cluster) + " " + std::to_string(change.timeline);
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
  event.key = "decision " + to_text(decision.electorate.cluster) + " " +
              std::to_string(decision.epoch.value);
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
