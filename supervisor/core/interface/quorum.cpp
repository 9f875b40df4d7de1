#include "supervisor/core/interface/quorum.hpp"

#include <algorithm>

namespace fluxpg::supervisor {

std::size_t wanted_voters(std::uint32_t target_voters, std::uint32_t instances) {
  std::uint32_t wanted = instances == 0 ? target_voters : std::min(target_voters, instances);
  if (wanted % 2 == 0 && wanted > 0)
    --wanted;
  return std::max(wanted, 1U);
}

bool wants_standby_learner(std::size_t wanted, std::uint32_t instances) {
  return wanted == 1 && instances > 1;
}

int failures_survivable(std::size_t voters, std::size_t live) {
  return static_cast<int>(live) - static_cast<int>(voters / 2 + 1);
}

// The live voters stay. So the tolerance only grows with a smaller majority.
bool eviction_raises_tolerance(std::size_t voters, std::size_t dead) {
  return dead > 0 && dead < voters && (voters - dead) / 2 < voters / 2;
}

}  // namespace fluxpg::supervisor
