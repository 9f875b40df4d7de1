// Says in `status` what the nodes report about damaged pages, and about settings that do not hold.
#pragma once

#include <utility>
#include <vector>

#include "supervisor/core/interface/status.hpp"
#include "supervisor/core/interface/vitals_report.hpp"

namespace fluxpg::supervisor::health {

using NamedReports = std::vector<std::pair<std::string, const Report*>>;

void describe_pages(const NamedReports& reports, supervisor::NodeStatus& status);
void describe_settings(const NamedReports& reports, supervisor::NodeStatus& status);

}  // namespace fluxpg::supervisor::health
