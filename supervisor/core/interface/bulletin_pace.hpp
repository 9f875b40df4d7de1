// Decides how often a node repeats a bulletin to one reader, so that its traffic hardly grows with
// the cluster.
#pragma once

#include <cstdint>

#include "base/time.hpp"

namespace fluxpg::supervisor {

constexpr Duration kBulletinRepeat = seconds(2);
constexpr std::int64_t kFullRateUpTo = 5;  // nodes

struct PaceFacts {
  std::int64_t nodes = 1;    // that live
  std::int64_t turn = 0;     // the reader's place, counted from the author's
  bool both_decide = false;  // each is the primary or a voter
  Duration calm_for{};       // since the bulletin's last news, or since the reader came
};

struct Pace {
  Duration pause = kBulletinRepeat;  // until the next repetition
  Duration grace{};  // for so long the reader treats the bulletin as if it had just arrived

  // At the full rate, figures also go out as soon as they change. News always does.
  bool is_full() const { return grace == Duration::zero(); }
};

// The readers without the full rate take turns, and together cost as much as one with it.
Pace bulletin_pace(TimePoint now, const PaceFacts& facts);

}  // namespace fluxpg::supervisor
