#include "supervisor/daemon/os/tool_report.hpp"

#include <nlohmann/json.hpp>

#include "supervisor/daemon/os/files.hpp"
#include "supervisor/daemon/os/json.hpp"

namespace fluxpg::daemon {

namespace {

using supervisor::Severity;

// A bulletin of 0.3.0 has one of these fields instead of a condition.
struct OlderField {
  const char* name;
  supervisor::Code code;
  Severity severity;
};
constexpr OlderField kOlderFields[] = {{"error", "creation-failed", Severity::kError},
                                       {"fault", "import-fails", Severity::kError},
                                       {"following", "import-follows", Severity::kWarning},
                                       {"report", "import-report", Severity::kWarning}};

}  // namespace

void ToolReport::add_conditions(supervisor::NodeStatus& status, const std::string& node) const {
  for (const supervisor::Problem& each : conditions)
    status.add({each.code, node, each.text, each.severity, each.subject});
}

ToolReport tool_report_from(const std::string& text) {
  auto said = nlohmann::json::parse(text, nullptr, false);
  if (!said.is_object())
    return {};
  ToolReport report{
      {}, text_at(said, "summary"), text_at(said, "progress"), {}, text_at(said, "database")};
  for (const OlderField& older : kOlderFields) {
    const std::string sentence = said.contains("conditions") ? "" : text_at(said, older.name);
    if (!sentence.empty())
      report.conditions.push_back({older.code, "", sentence, older.severity});
  }
  for (const auto& each : said["conditions"]) {
    const auto code =
        supervisor::Code::named(text_at(each, "code")).value_or(supervisor::Code("program-fails"));
    const Severity severity = text_at(each, "severity") == to_text(Severity::kWarning)
                                  ? Severity::kWarning
                                  : Severity::kError;
    if (!text_at(each, "text").empty())
      report.conditions.push_back(
          {code, "", text_at(each, "text"), severity, text_at(each, "subject")});
  }
  for (const auto& figure : said["figures"].items()) {
    if (figure.value().is_number() && said["figures"].is_object())
      report.figures[figure.key()] = figure.value().get<double>();
  }
  return report;
}

ToolReport read_tool_report(const std::string& file) {
  return tool_report_from(read_file(file).value_or(""));
}

std::string tool_bulletin(const std::string& text) {
  auto said = nlohmann::json::parse(text, nullptr, false);
  if (!said.is_object())
    return "";
  for (const supervisor::Problem& condition : tool_report_from(text).conditions) {
    for (const OlderField& older : kOlderFields) {
      if (older.code == condition.code)
        said[older.name] = condition.text;
    }
  }
  return said.dump(-1, ' ', true);
}

}  // namespace fluxpg::daemon
