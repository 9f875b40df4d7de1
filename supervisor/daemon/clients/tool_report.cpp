#include "supervisor/daemon/clients/tool_report.hpp"

#include <nlohmann/json.hpp>

#include "supervisor/daemon/os/files.hpp"
#include "supervisor/daemon/os/json.hpp"

namespace fluxpg::daemon {

using supervisor::Severity;

std::optional<ToolReport> tool_report_from(const std::string& text) {
  auto said = nlohmann::json::parse(text, nullptr, false);
  if (!said.is_object())
    return std::nullopt;
  ToolReport report{
      {}, text_at(said, "summary"), text_at(said, "progress"), {}, text_at(said, "database")};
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
  return tool_report_from(read_file(file).value_or("")).value_or(ToolReport{});
}

std::string tool_report_text(const ToolReport& report) {
  auto conditions = nlohmann::json::array();
  for (const supervisor::Problem& each : report.conditions)
    conditions.push_back({{"code", each.code.text()},
                          {"text", each.text},
                          {"severity", to_text(each.severity)},
                          {"subject", each.subject}});
  return ascii_json(nlohmann::json{{"conditions", conditions},
                                   {"summary", report.summary},
                                   {"progress", report.progress},
                                   {"figures", report.figures},
                                   {"database", report.database}});
}

}  // namespace fluxpg::daemon
