// Reads what the tools in database/ report. Their side of the format is
// database/tools/fluxpg/common/report.py.
#pragma once

#include <string>
#include <vector>

#include "supervisor/core/interface/status.hpp"

namespace fluxpg::daemon {

struct ToolReport {
  std::vector<supervisor::Problem> conditions;  // without a node
  std::string summary;
  std::string progress;
  supervisor::Figures figures;
  // The system identifier of the one that it is about; empty: it does not say.
  std::string database = {};

  // `node`: the one that they are about; empty: the cluster.
  void add_conditions(supervisor::NodeStatus& status, const std::string& node = "") const;
};

// What is malformed is left out. A condition with an unknown code counts as program-fails.
ToolReport tool_report_from(const std::string& text);
ToolReport read_tool_report(const std::string& file);
// The same report as a bulletin, which nodes of 0.3.0 can read, too. Empty if the text is no
// report.
std::string tool_bulletin(const std::string& text);

}  // namespace fluxpg::daemon
