// The sentences about a failover. Each is empty for nullopt.
#pragma once

#include <optional>
#include <string>

#include "supervisor/core/interface/reasons/failover.hpp"

namespace fluxpg::report {

std::string words(const std::optional<supervisor::Sickness>& sickness);
std::string words(const std::optional<supervisor::FailoverObstacle>& obstacle);
std::string sick_primary_stays(const std::string& primary,
                               const std::optional<supervisor::FailoverObstacle>& obstacle);

}  // namespace fluxpg::report
