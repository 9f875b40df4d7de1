// Turns the counters of database/extension/traffic.c into the rates of each node's clients.
#pragma once

#include <deque>

#include "supervisor/core/interface/placement.hpp"

namespace fluxpg::supervisor::health {

class TrafficMeter {
 public:
  struct Count {
    std::string node;  // whose clients have this counter now; empty: not known
    std::uint64_t trips = 0;
    std::uint64_t commits = 0;
  };
  using Counts = std::map<std::uint64_t, Count>;  // by the counter's number
  using Loads = std::map<std::string, supervisor::Load>;

  explicit TrafficMeter(Duration window) : window_(window) {}

  // `run` changes when the server starts again.
  void take(TimePoint now, const std::string& run, Counts counts);
  // The averages over the window. nullopt: the counters were not read twice, or not lately.
  std::optional<Loads> loads(TimePoint now) const;

 private:
  struct Interval {
    TimePoint from;
    Loads sums;
  };
  bool continues(TimePoint now, const std::string& run, const Counts& counts) const;

  Duration window_;
  std::string run_;
  Counts counts_;
  TimePoint read_at_{};
  std::deque<Interval> intervals_;
};

}  // namespace fluxpg::supervisor::health
