// Weighs the errors of a program that does not work. Time alone proves nothing: only an error that
// keeps returning is damage.
#pragma once

#include <map>

#include "base/time.hpp"
#include "supervisor/daemon/probes/diagnosis/symptom.hpp"

namespace fluxpg::daemon {

struct Finding {
  Symptom symptom;
  bool unusable = false;  // the program will never start with this data
  bool lasts = false;     // the error ends one attempt after the other
};

class SymptomHistory {
 public:
  // `memory`: an error that returns later than this counts as new. `speedup` divides the time for
  // which damage must last.
  explicit SymptomHistory(Duration memory, std::uint32_t speedup = 1)
      : memory_(memory), speedup_(speedup) {}

  void note(TimePoint now, const Symptom& symptom);
  void clear() { errors_.clear(); }
  // The data was replaced.
  void forget_damage();
  // The most telling recent error. nullopt: there is none, as in a normal start.
  std::optional<Finding> finding(TimePoint now) const;

 private:
  struct Error {
    Cause cause = Cause::kUnknown;
    TimePoint first;
    TimePoint last;
    int times = 0;
    std::uint64_t order = 0;  // of its first line
    bool overtaken = false;   // the program has made progress since
  };
  Duration memory_;
  std::uint32_t speedup_;
  std::map<std::string, Error> errors_;
  std::uint64_t lines_ = 0;
};

}  // namespace fluxpg::daemon
