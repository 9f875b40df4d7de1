// The sentences about planned work and repairs.
#pragma once

#include <string>

#include "supervisor/core/interface/reasons/work.hpp"

namespace fluxpg::report {

// It follows "waits for".
std::string awaited(const supervisor::WorkWait& wait);

// Continues "PostgreSQL on NODE".
std::string trouble_of(const supervisor::Standstill& standstill);
std::string words(const supervisor::RungCause& cause);

}  // namespace fluxpg::report
