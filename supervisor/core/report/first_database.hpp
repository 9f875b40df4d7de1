// The sentences for nodes that wait instead of creating a database.
#pragma once

#include <string>

#include "supervisor/core/interface/reasons/first_database.hpp"

namespace fluxpg::report {

// Continues "waits for". It is short, because it also travels in the refusal of a plan.
std::string awaited(const supervisor::DatabaseWait& wait);
// Says why there is no database, and what to do. Empty: the wait is part of a normal start.
std::string why_no_database(const supervisor::DatabaseWait& wait);

}  // namespace fluxpg::report
