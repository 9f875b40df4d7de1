// Starts the faults of a scenario, checks that each one works, and ends them on time.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "simulation/harness/effects.hpp"

namespace fluxpg::harness {

struct FaultRecord {
  std::string name;
  std::vector<std::size_t> on;
  std::vector<std::size_t> to;
  bool in_force = false;
  std::string problem;  // why the fault has no effect
  Duration at{};
  std::optional<Duration> ended;
};

class FaultPlayer {
 public:
  explicit FaultPlayer(Site site) : site_(std::move(site)) {}
  // Returns when the fault has started, or has clearly failed to start.
  const FaultRecord& begin(const scenario::ResolvedFault& fault, Duration now);
  // Ends the faults that are due, and returns their number.
  std::size_t advance(Duration now);
  std::size_t end_all(Duration now);
  const std::vector<FaultRecord>& records() const { return records_; }

 private:
  struct Running {
    std::size_t record = 0;
    Effect effect;
    std::optional<Duration> end;
  };

  Site site_;
  std::vector<FaultRecord> records_;
  std::vector<Running> running_;
};

}  // namespace fluxpg::harness
