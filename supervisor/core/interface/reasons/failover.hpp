// Why a standby wants to replace a primary that lives, and why a failover cannot be a fast one.
// supervisor/core/report/failover.cpp has the sentences.
#pragma once

#include <cstdint>
#include <string>

#include "base/time.hpp"

namespace fluxpg::supervisor {

struct Sickness {
  enum class Kind : std::uint8_t {
    kUnreachable,
    kCannotCommit
  };
  Kind kind = Kind::kCannotCommit;
  std::string reported = {};  // the diagnosis of kCannotCommit, if there is one
};

// With one of these, nothing is fenced or deleted. A dead primary's leader key then has to expire.
struct FailoverObstacle {
  enum class Kind : std::uint8_t {
    kTurnedOff,
    kKeysAreUnread,
    kNoPrimary,
    kAsynchronous,
    kPatroniIsPaused,
    kEvictionsArePaused,
    kNoSynchronousStandby,
    kNamesAreNotUsed,
    kSickInARow,  // only keeps a sick primary
  };
  Kind kind = Kind::kTurnedOff;
  Duration left{};  // of kSickInARow
};

}  // namespace fluxpg::supervisor
