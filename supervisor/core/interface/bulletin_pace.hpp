// Decides how often a node repeats a bulletin to one reader, so that its traffic hardly grows with the cluster.
#pragma once

#include <algorithm>
#include <cstdint>

#include "base/guard.hpp"
#include "base/time.hpp"

namespace fluxpg::supervisor {

constexpr Duration kBulletinRepeat = seconds(2);
constexpr std::int64_t kFullRateUpTo = 5;  // nodes

struct PaceFacts {
  std::int64_t nodes = 1;    // that live
  std::int64_t turn = 0;     // the reader's place, counted from the author's
  bool both_decide = false;  // each is the primary or a voter
  bool reader_waits = true;  // false: it knows of no grace, like a node of 0.5.0
  Duration calm_for{};       // since the bulletin's last news, or since the reader came
};

struct Pace {
  Duration pause = kBulletinRepeat;  // until the next repetition
  Duration grace{};                  // for so long the reader treats the bulletin as if it had just arrived

  // At the full rate, figures also go out as soon as they change. News always does.
  bool is_full() const { return grace == Duration::zero(); }
};

// The readers without the full rate take turns, and together cost as much as one with it.
inline Pace bulletin_pace(TimePoint now, const PaceFacts& facts) {
  if (facts.nodes <= kFullRateUpTo || facts.both_decide) return {};
  if (!facts.reader_waits && holds(Guard::kOlderReaderGetsFullRate)) return {};
  const Duration round = facts.nodes * kBulletinRepeat;
  const Duration until_turn = round - (now.time_since_epoch() + facts.turn * kBulletinRepeat) % round;
  // News can be lost, so the pauses after it begin short, and double.
  const Duration longest = holds(Guard::kNewsIsRepeatedSoon) ? std::clamp(facts.calm_for, kBulletinRepeat, round) : round;
  // The grace outlasts one lost repetition.
  return {std::clamp(until_turn, kBulletinRepeat, longest), longest + std::min(2 * longest, round)};
}

}  // namespace fluxpg::supervisor
