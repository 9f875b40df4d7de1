// Computes how long a suspect has to refute. Each confirmation shortens this time.
#pragma once

#include <algorithm>
#include <cstddef>

#include "base/time.hpp"
#include "gossip/core/config.hpp"

namespace fluxpg::gossip {

struct Suspicion {
  TimePoint started;
  // Not marked dead before this time, because this node's own ping is still open.
  TimePoint not_before;
  bool called_dead = false;  // another node marked it dead
  bool excused = false;

  // Adds the time in which this process did not run. A refutation may have arrived meanwhile, so
  // the suspect also gets `to_read` once.
  void extend_deadlines(Duration lost, TimePoint now, Duration to_read) {
    started += lost;
    not_before += lost;
    if (!excused)
      not_before = std::max(not_before, now + to_read);
    excused = true;
  }
};

// How many confirmations reduce the timeout to its minimum. `witnesses` is the number of other live
// members. This also works with three nodes, where there is one witness. With two nodes there is
// none, and the full timeout applies.
std::size_t confirmations_wanted(const Config& config, std::size_t witnesses);

// Between suspicion_max (no confirmation) and suspicion_min (all), times 1 + ill_health.
Duration suspicion_time(const Config& config, std::size_t wanted, std::size_t confirmations,
                        int ill_health);

}  // namespace fluxpg::gossip
