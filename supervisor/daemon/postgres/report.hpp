// Writes and reads the JSON of vitals.
#pragma once

#include <optional>

#include "supervisor/core/interface/vitals_report.hpp"

namespace fluxpg::daemon {

std::string to_text(const supervisor::health::Report& report);
// Missing fields keep their defaults, and unknown ones are ignored.
std::optional<supervisor::health::Report> report_from(const std::string& text);
std::optional<supervisor::health::SecondOpinion> opinion_from(const std::string& text);

}  // namespace fluxpg::daemon
