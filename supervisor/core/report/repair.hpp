// The sentences about the repair ladder.
#pragma once

#include <optional>
#include <string>

#include "supervisor/core/interface/reasons/repair.hpp"

namespace fluxpg::report {

// Continues "PostgreSQL on NODE".
std::string trouble_of(const supervisor::Standstill& standstill);
std::string words(const supervisor::RungCause& cause);

}  // namespace fluxpg::report
