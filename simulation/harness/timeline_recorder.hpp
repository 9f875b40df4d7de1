// Records faults, roles and writes during a scenario, for the page of `--report`.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "simulation/harness/containers/observer.hpp"
#include "simulation/harness/result.hpp"
#include "simulation/harness/writers.hpp"
#include "simulation/timeline/timeline.hpp"

namespace fluxpg::harness {

class TimelineRecorder {
 public:
  TimelineRecorder(const Machines& machines, const Observer& observer, const Writers& writers);
  // Call it several times per second. `now` counts from the start of the scenario.
  void look(Duration now);
  void add_violation(Duration now, const std::string& what);
  timeline::Timeline finish(const Result& result, SteadyTime began, Duration lasted);

 private:
  void look_at(std::size_t node, double at, const std::optional<EtcdAnswer>& cluster);
  void look_at_decisions(double at, const std::optional<EtcdAnswer>& cluster);
  // nullopt: no other node reports on it.
  std::optional<timeline::State> seen_by_others(std::size_t node) const;
  void add_faults(const Result& result);
  void add_writes(SteadyTime began, Duration lasted);

  const Machines& machines_;
  const Observer& observer_;
  const Writers& writers_;
  timeline::Timeline timeline_;
  std::optional<std::size_t> primary_;
  std::set<std::uint64_t> told_;  // epochs of decisions
  bool first_ = true;
};

}  // namespace fluxpg::harness
