// Decides which messages are shown, so that a flood neither fills the container's log nor hides
// another fault. No I/O.
#pragma once

#include <map>

#include "base/time.hpp"
#include "supervisor/daemon/output/logs/entry.hpp"

namespace fluxpg::daemon::logs {

class Throttle {
 public:
  // Until the repeats of a message are summed up; doubles while they go on.
  static constexpr Duration kFirstRest = minutes(1);
  static constexpr Duration kLongestRest = minutes(60);
  // A passing message is shown if it has come kOften times, and for so long.
  static constexpr Duration kPasses = seconds(30);
  static constexpr std::uint64_t kOften = 5;
  // Of PostgreSQL's messages that differ only in numbers.
  static constexpr std::size_t kVariants = 3;
  static constexpr std::size_t kMostKinds = 200;
  // For each program and level. Flux keeps 20 MB of a container's log, and this is less than 2 MB a
  // day.
  static constexpr double kBurstBytes = 24 << 10;
  static constexpr double kBytesPerSecond = 20;

  // True if the message is to be shown.
  bool admits(const Entry& entry, Routine routine, TimePoint now);
  // Tells what was not shown.
  std::vector<Entry> summaries(TimePoint now);

 private:
  struct Kind {
    Entry last;
    TimePoint since;
    TimePoint seen;
    Duration rest = kFirstRest;
    std::uint64_t repeats = 0;
    std::vector<std::string> shown = {};
  };
  struct Budget {
    Entry notice;
    TimePoint filled;
    double bytes = kBurstBytes;
    std::uint64_t dropped = 0;
    TimePoint drops_since = {};
  };
  bool pay(const Entry& entry, TimePoint now);

  std::map<std::string, Kind> kinds_;
  std::map<std::string, Budget> budgets_;
};

}  // namespace fluxpg::daemon::logs
