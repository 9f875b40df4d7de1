#include "supervisor/core/interface/bulletin_pace.hpp"

#include <algorithm>

namespace fluxpg::supervisor {

Pace bulletin_pace(TimePoint now, const PaceFacts& facts) {
  if (facts.nodes <= kFullRateUpTo || facts.both_decide)
    return {};
  const Duration round = facts.nodes * kBulletinRepeat;
  const Duration until_turn =
      round - (now.time_since_epoch() + facts.turn * kBulletinRepeat) % round;
  // News can be lost, so the pauses after it begin short, and double.
  const Duration longest = std::clamp(facts.calm_for, kBulletinRepeat, round);
  // The grace outlasts one lost repetition.
  return {std::clamp(until_turn, kBulletinRepeat, longest), longest + std::min(2 * longest, round)};
}

}  // namespace fluxpg::supervisor
