#include "supervisor/core/interface/dumps.hpp"

namespace fluxpg::supervisor::health {

std::uint64_t DumpFiles::bytes() const {
  std::uint64_t sum = unfinished;
  for (const auto& [time, size] : whole)
    sum += size;
  return sum;
}

DumpGrade DumpFiles::grade(DumpTime time) const {
  const auto note = notes.find(time);
  if (note == notes.end())
    return DumpGrade::kUnverified;
  if (note->second.is_damaged)
    return DumpGrade::kDamaged;
  return note->second.flaw.empty() ? DumpGrade::kGood : DumpGrade::kFlawed;
}

Dumps DumpFiles::of_grade(DumpGrade wanted) const {
  Dumps found = whole;
  std::erase_if(found, [&](const auto& dump) { return grade(dump.first) != wanted; });
  return found;
}

}  // namespace fluxpg::supervisor::health
