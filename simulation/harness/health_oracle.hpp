// Finds nodes that say HEALTHY although nothing could be committed for 10 s.
#pragma once

#include <future>
#include <list>

#include "simulation/harness/containers/observer.hpp"
#include "simulation/harness/writers.hpp"

namespace fluxpg::harness {

// Missing rows alone prove nothing: the clients may be cut off, starved, or a moment behind the
// daemon. So each doubtful claim is tried with one new session inside every container. The claim is
// false only if none of these commits either.
class HealthOracle {
 public:
  HealthOracle(const Machines& machines, const Observer& observer, const Writers& writers);
  ~HealthOracle();
  HealthOracle(const HealthOracle&) = delete;
  HealthOracle& operator=(const HealthOracle&) = delete;

  // Waits for open trials. Returns the first false claim since the last call.
  std::optional<std::string> take_violation();

 private:
  void watch();
  void try_claim(std::size_t node, SteadyTime claimed, SteadyTime last_row);

  const Machines& machines_;
  const Observer& observer_;
  const Writers& writers_;
  std::atomic<bool> ended_{false};
  std::mutex mutex_;                                         // guards everything below
  SteadyTime committed_ = std::chrono::steady_clock::now();  // the last trial that succeeded
  std::optional<std::string> violation_;
  std::list<std::future<void>> trials_;
  std::thread thread_;
};

}  // namespace fluxpg::harness
