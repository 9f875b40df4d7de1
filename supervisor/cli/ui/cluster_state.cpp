#include "supervisor/cli/ui/cluster_state.hpp"

#include <nlohmann/json.hpp>

#include "supervisor/daemon/os/json.hpp"

namespace fluxpg::cli::ui {

namespace {

nlohmann::json object_or_null(const std::string& text) {
  nlohmann::json value = nlohmann::json::parse(text, nullptr, false);
  if (!value.is_object())
    value = nullptr;
  return value;
}

}  // namespace

void ClusterState::take(const NodeAnswer& answer, const Now& now) {
  Report& report = reports_[answer.from];
  report.name = answer.name;
  if (answer.request.verb == "events") {
    if (answer.reply)
      events_.take(*answer.reply, unix_ms(now.wall));
  } else if (answer.request.verb == "matrix") {
    if (answer.reply)
      report.matrix = answer.reply->body;
  } else if (const auto view =
                 view_in(answer.reply, "The status of " + answer.name + " is not understood.")) {
    report.status = answer.reply->body;
    report.heard = now.boot;
    report.error.clear();
  } else {
    report.error = view.error();
  }
}

void ClusterState::keep_only(const Roster& roster) {
  // A node with two addresses keeps its last status when the other address begins to count.
  for (const auto& [at, report] : reports_) {
    if (roster.counts(at))
      continue;
    for (const Endpoint& other : roster.to_ask()) {
      if (roster.name(other) == report.name && roster.counts(other))
        reports_.try_emplace(other, report);
    }
  }
  std::erase_if(reports_, [&roster](const auto& entry) { return !roster.counts(entry.first); });
}

std::string ClusterState::json(const Now& now) const {
  auto reports = nlohmann::json::array();
  for (const auto& [at, report] : reports_) {
    reports.push_back({{"name", report.name},
                       {"age_ms", report.status.empty() ? 0 : to_ms(now.boot - report.heard)},
                       {"error", report.error},
                       {"status", object_or_null(report.status)},
                       {"matrix", object_or_null(report.matrix)}});
  }
  std::string revision;
  for (const std::string& part : events_.request().args)
    revision += part + " ";
  const nlohmann::json state{{"now_ms", unix_ms(now.wall)},
                             {"events_revision", revision},
                             {"reports", std::move(reports)}};
  return daemon::ascii_json(state);
}

}  // namespace fluxpg::cli::ui
