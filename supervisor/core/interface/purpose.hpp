// Tags each request to etcd. The type names the part that gets the answer, and the value says what
// that part asked.
#pragma once

#include <cstdint>
#include <variant>

#include "base/ids.hpp"

namespace fluxpg::supervisor {

// ---- Observer ----
enum class ViewStep : std::uint8_t {
  kStatus,
  kList,
  kLocalList,
  kDecision,
  kPaused,
  kPatroni,
  kDatabase,
  kFounded,
  kNodes,
  kHistory,
  kEnd
};
struct SilentVoterStatus {};
struct ViewChange {};  // a write whose result the next reading of etcd shows

// ---- Reconciler ----
enum class LeaseStep : std::uint8_t {
  kGrant,
  kClaim,
  kKeepAlive,
  kRevoke
};
enum class ChangeStep : std::uint8_t {
  kIdle,
  kOpening,
  kStatus,
  kRemaining,
  kReadBack,
  kListing,
  kCalling,
  kClosing
};
struct VoteRequest {
  enum class Step : std::uint8_t {
    kVictimStatus,
    kOwnList
  } step;
  Nonce ballot;
};
struct RelayRequest {
  enum class Step : std::uint8_t {
    kPutBallot,
    kReadVotes,
    kPutVote
  } step;
  Nonce ballot;
};
struct LearnerStatus {};

// ---- Recovery ----
struct SurvivorStatus {};
struct RestoreCommit {};
enum class LookupRead : std::uint8_t {
  kOfAll,
  kLocal
};

// ---- EtcdMaintenance ----
enum class MaintenanceStep : std::uint8_t {
  kStatus,
  kCompact,
  kDefragment,
  kAlarms,
  kDisarm
};

// ---- Maintenance ----
enum class LockStep : std::uint8_t {
  kReadLock,
  kKeepAlive,
  kReadPatroni,
  kGrant,
  kWrite,
  kRevoke
};
enum class CooldownStep : std::uint8_t {
  kRead,
  kBegin,
  kEnd
};

// ---- Upgrade ----
enum class UpgradeWrite : std::uint8_t {
  kHold,
  kDecide,
  kCallOff
};

// ---- Database ----
enum class DefaultsStep : std::uint8_t {
  kRead,
  kWrite
};
enum class SetupProgressStep : std::uint8_t {
  kRead,
  kWrite
};
enum class FailoverStep : std::uint8_t {
  kCluster,
  kPromises,
  kRenew,
  kPromise,
  kHandOver,
  kEndFence,
  kTimes
};
struct PrimaryStatus {};

// A type that no part takes does not compile.
using Purpose =
    std::variant<ViewStep, SilentVoterStatus, ViewChange, LeaseStep, ChangeStep, VoteRequest,
                 RelayRequest, LearnerStatus, SurvivorStatus, RestoreCommit, LookupRead,
                 MaintenanceStep, LockStep, CooldownStep, DefaultsStep, SetupProgressStep,
                 FailoverStep, PrimaryStatus, UpgradeWrite>;

}  // namespace fluxpg::supervisor
