// What planned work or a repair waits for, and why a repair is due.
// supervisor/core/report/work.cpp has the sentences.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>

#include "supervisor/core/interface/damage.hpp"

namespace fluxpg::supervisor {

enum class Awaited : std::uint8_t {
  // The cluster.
  kEtcd,
  kHealthyMajority,
  kLock,
  kLockOfOther,
  kEndOfPatronisPause,
  kEndOfEvictionPause,
  kEndOfShadowMode,
  // This node.
  kEndOfStop,
  kEndOfOwnChange,
  kLeaderKey,
  kDemotion,
  kPatronisAnswer,
  kRestBetweenRepairs,
  kComparison,
  // An operator.
  kOrderedRestart,
  kOtherSettings,
  kDecisionOnOtherDatabase,
  // The primary.
  kPrimary,
  kRunAsPrimary,
  kOtherPrimary,
  kRunningPrimary,
  kElectedPrimary,
  kVerifiedPrimary,
  kServingPrimary,
  kHandOver,
  // The standbys.
  kReturn,
  kCatchUp,
  kAnotherStandby,
  kStandbyThatMayLead,
  kSuccessor,
  kSuccessorWithRoom,
  kVerifiedSuccessor,
  kTakeOver,
  kRestart,
  kRestartIfPending,
  // A move to a better place.
  kRoundTrips,
  kSamePrimaryOn,
  kEndOfCooldown,
  kLookAtSessions,
  kEndOfObstacle,
  kNewCount,
};

struct WorkWait {
  Awaited what = Awaited::kLock;
  std::string node = {};    // the name of the one that it is about
  std::string detail = {};  // only for people
};
// nullopt: nothing holds the work up.
using Obstacle = std::optional<WorkWait>;

// PostgreSQL keeps failing at its start, also after first aid.
struct LastingDamage {
  std::string symptom;
};
// The standby is of no use, and makes no progress.
struct Standstill {
  ReplicaSeen comparison;  // of its WAL with the primary's
};
// Why a rung of the repair ladder is due.
using RungCause = std::variant<LastingDamage, Standstill>;

}  // namespace fluxpg::supervisor
