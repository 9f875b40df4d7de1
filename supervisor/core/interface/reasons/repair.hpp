// Why a rung of the repair ladder is due.
// supervisor/core/report/repair.cpp has the sentences.
#pragma once

#include <string>
#include <variant>

#include "supervisor/core/interface/damage.hpp"

namespace fluxpg::supervisor {

// PostgreSQL keeps failing at its start, also after first aid.
struct LastingDamage {
  std::string symptom;
};
// The standby is of no use, and makes no progress.
struct Standstill {
  ReplicaSeen comparison;  // of its WAL with the primary's
};
using RungCause = std::variant<LastingDamage, Standstill>;

}  // namespace fluxpg::supervisor
