#include "supervisor/daemon/output/alerts/message.hpp"

#include <format>

#include "supervisor/daemon/output/report/text.hpp"

namespace fluxpg::daemon::alerts {

using supervisor::NodeStatus;

namespace {

Message headed(const NodeStatus& status, const std::string& kind, const std::string& id,
               const char* level, const std::string& title) {
  return {status.app + "-" + kind + "-" + id, kind, level, status.app, status.self_name,
          status.app + " " + title,           {}};
}

std::string standing(const NodeStatus& status) {
  std::string text = std::format("{} sees {} of {} voters live.", status.self_name,
                                 status.voters_live, status.voters);
  if (status.health() == supervisor::Health::kMajorityLost)
    return text +
           " Writes have stopped, unless the others are only cut off from it. `fluxpgctl status "
           "--all` shows each side.";
  for (const supervisor::MemberRow& row : status.members) {
    if (row.vitals && row.vitals->commits)
      text += " The primary " + row.name + " commits.";
  }
  return status.failures_survivable == 0 && status.voters > 1
             ? text + " The cluster survives no further failure."
             : text;
}

Message health_heading(const Told& told, Gravity gravity, const NodeStatus& status) {
  const std::string id = to_text(status.cluster) + "-" + std::to_string(told.serial + 1);
  const char* level = name_of(gravity, {"info", "warning", "critical", "critical"});
  if (gravity == Gravity::kMajorityLost)
    return headed(status, "majority_lost", id, level, "has lost its majority");
  if (told.gravity == Gravity::kMajorityLost) {
    const std::string rest =
        name_of(gravity, {" and is healthy", ", but is degraded", ", but cannot commit"});
    return headed(status, "majority_back", id, level, "has its majority back" + rest);
  }
  if (gravity == Gravity::kHealthy)
    return headed(status, "resolved", id, level, "is healthy again");
  if (gravity == Gravity::kUnwritable)
    return headed(status, "unwritable", id, level, "cannot commit");
  return headed(status, "degraded", id, level,
                name_of(told.gravity,
                        {"is degraded", "has a new problem", "commits again, but is degraded"}));
}

}  // namespace

Message health_message(const Told& told, Gravity gravity, const NodeStatus& status,
                       const std::vector<Notice>& others) {
  Message message = health_heading(told, gravity, status);
  message.lines = {standing(status)};
  std::set<std::string> listed;
  std::vector<std::string> known;
  const auto list = [&](const std::string& id, const std::string& text) {
    listed.insert(id);
    (told.problems.contains(id) && gravity == told.gravity ? known : message.lines)
        .push_back("- " + text);
  };
  for (const supervisor::Problem& problem : status.problems) {
    list(events::fingerprint(problem), with_code(problem));
    message.codes.insert(problem.code.text());
  }
  for (const Notice& other : others) {
    for (const auto& [id, problem] : other.problems) {
      if (!listed.contains(id))
        list(id, other.name + " says: " + problem);
    }
    message.codes.insert(other.codes.begin(), other.codes.end());
  }
  message.lines.insert(message.lines.end(), known.begin(), known.end());
  return message;
}

Message failover_message(const std::vector<timeline::Event>& failovers, const NodeStatus& status) {
  const std::string title =
      failovers.size() == 1 ? "had a failover" : std::format("had {} failovers", failovers.size());
  Message message =
      headed(status, "failover", events::digest(failovers.back().key), "warning", title);
  for (const timeline::Event& failover : failovers)
    message.lines.push_back(report::utc(failover.at_ms) + ": " + failover.text + ".");
  message.lines.push_back(standing(status));
  message.details = failovers.back().details;
  return message;
}

Message test_message(const NodeStatus& status, std::int64_t now_ms) {
  Message message = headed(status, "test", std::to_string(now_ms), "info", "sends a test alert");
  message.lines = {standing(status)};
  return message;
}

}  // namespace fluxpg::daemon::alerts
