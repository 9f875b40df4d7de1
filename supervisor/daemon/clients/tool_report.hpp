// Reads what the tools in database/ report. Their side of the format is
// database/tools/fluxpg/common/report.py.
#pragma once

#include <string>

#include "supervisor/core/interface/node_report.hpp"

namespace fluxpg::daemon {

using supervisor::ToolReport;

// What is malformed is left out. A condition with an unknown code counts as program-fails.
// nullopt: the text is no report.
std::optional<ToolReport> tool_report_from(const std::string& text);
// Empty if the file has no report.
ToolReport read_tool_report(const std::string& file);
std::string tool_report_text(const ToolReport& report);

}  // namespace fluxpg::daemon
