// Plays the life of one app on Flux without an operator, and judges it.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "base/time.hpp"

namespace fluxpg::simulation {

struct LifePlan {
  std::size_t events = 30;
  std::uint32_t instances = 0;  // 0: the seed chooses, and the number changes
  bool backends_lie = false;
  bool has_bucket = false;
};

// A life ends with its last event, or as soon as it needs a person.
enum class LifeEnd : std::uint8_t {
  kLived,
  kCopiesDeleted,  // no rule of ours could have prevented that
  // These are faults of fluxpg.
  kCopyNotSaved,
  kWritesStayStopped,
  kInvariantBroken,
};
const char* to_text(LifeEnd end);
const char* cause_of(LifeEnd end);  // as a sentence
inline bool is_our_fault(LifeEnd end) {
  return end >= LifeEnd::kCopyNotSaved;
}

// All times include those that were skipped.
struct Life {
  std::uint64_t seed = 0;
  LifeEnd end = LifeEnd::kLived;
  std::string detail;
  std::size_t events = 0;
  std::uint32_t instances = 0;  // at its end
  Duration length{};
  std::vector<Duration> write_stops;  // those that ended
  Duration without_spare_voter{};
  std::map<std::string, std::uint64_t> counts;
};

Life play_life(std::uint64_t seed, const LifePlan& plan,
               std::function<void(const std::string&)> trace = {});

}  // namespace fluxpg::simulation
