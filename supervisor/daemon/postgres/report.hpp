// Writes and reads the JSON of vitals.
#pragma once

#include <optional>

#include "supervisor/core/interface/vitals_report.hpp"

namespace fluxpg::runtime::vitals {

std::string to_text(const Report& report);
// Missing fields keep their defaults, and unknown ones are ignored.
std::optional<Report> report_from(const std::string& text);
std::optional<SecondOpinion> opinion_from(const std::string& text);

}  // namespace fluxpg::runtime::vitals
