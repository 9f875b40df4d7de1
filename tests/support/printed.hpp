// Lets GoogleTest print enums of the record as text.
#pragma once

#include <ostream>

#include "supervisor/core/record/record.hpp"

namespace fluxpg::record {

inline void PrintTo(Rule rule, std::ostream* out) { *out << '"' << to_text(rule) << '"'; }
inline void PrintTo(Outcome outcome, std::ostream* out) { *out << '"' << to_text(outcome) << '"'; }

}  // namespace fluxpg::record
