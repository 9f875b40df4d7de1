#include "supervisor/core/report/repair.hpp"

#include "base/names.hpp"

namespace fluxpg::report {

std::string trouble_of(const supervisor::Standstill& standstill) {
  const supervisor::ReplicaSeen& comparison = standstill.comparison;
  if (!comparison.obstacle.empty())
    return "makes no progress, and does not reach the primary: " + comparison.obstacle;
  return name_of(comparison.fit, {"makes no progress", "has WAL that does not fit the primary's",
                                  "has WAL that does not fit the primary's",
                                  "needs WAL that the primary has deleted"});
}

std::string words(const supervisor::RungCause& cause) {
  if (const auto* damage = std::get_if<supervisor::LastingDamage>(&cause))
    return damage->symptom;
  return "it " + trouble_of(std::get<supervisor::Standstill>(cause));
}

}  // namespace fluxpg::report
