// The reasons for and against a change of etcd's members.
// supervisor/core/report/membership.cpp has the sentences.
#pragma once

#include <optional>
#include <string>
#include <variant>

#include "base/time.hpp"
#include "gossip/verdict/tally.hpp"
#include "supervisor/core/interface/standing.hpp"
#include "supervisor/core/record/record.hpp"

namespace fluxpg::supervisor {

// ---- The planner: why a change is due, or what it waits for ----

// Of a dead member.
struct Silence {
  Duration length{};
  std::string listing;  // what the answers of the Flux API have said about it
};

struct SeatCount {
  std::size_t voters = 0;
  std::size_t seats = 0;  // how many voters there should be
};

// Each cause belongs to one rule. Only the rule is stored and sent, so other nodes need not know
// the cause.
namespace cause {

using record::Rule;

// Evictions.
struct Unlisted {
  static constexpr Rule kRule = Rule::kUnlisted;
  Silence silence;
};
struct DiedWhileLeaving {
  static constexpr Rule kRule = Rule::kAbandoned;
  Silence silence;
};
struct EtcdIsSilent {
  static constexpr Rule kRule = Rule::kAbandoned;
  Duration length{};
};
struct ReplacementWaits {
  static constexpr Rule kRule = Rule::kListedReplacement;
  Silence silence;
};
struct RaisesTolerance {
  static constexpr Rule kRule = Rule::kTolerance;
  Silence silence;
};
struct ClusterShrinks {
  static constexpr Rule kRule = Rule::kTolerance;
  Silence silence;
};
struct GraceIsOver {
  static constexpr Rule kRule = Rule::kListedGrace;
  Silence silence;
};

// Voluntary removals.
struct Leaves {
  static constexpr Rule kRule = Rule::kLeave;
};
struct StepsDown {
  static constexpr Rule kRule = Rule::kStepDown;
  enum class Why : std::uint8_t {
    kTooManyVoters,
    kSuccessorWaits,
    kWorseOfTwo
  };
  Why why = Why::kTooManyVoters;
  Standing standing = Standing::kEligible;
  SeatCount count;
};

// Removals of a learner.
struct LearnerLeaves {
  static constexpr Rule kRule = Rule::kGhostLearner;
};
struct LearnerIsSilent {
  static constexpr Rule kRule = Rule::kGhostLearner;
  Duration length{};
};
struct LearnerIsStuck {
  static constexpr Rule kRule = Rule::kGhostLearner;
  Duration length{};
};
struct BetterNodeWaits {
  static constexpr Rule kRule = Rule::kGhostLearner;
  Standing of_learner = Standing::kEligible;
};

// Promotions and additions. Without an empty seat, the node succeeds a surplus voter.
struct HasCaughtUp {
  static constexpr Rule kRule = Rule::kSeatEmpty;
  SeatCount count;
};
struct Joins {
  static constexpr Rule kRule = Rule::kJoin;
  SeatCount count;
};
struct KeepsSecondCopy {
  static constexpr Rule kRule = Rule::kSpare;
};

}  // namespace cause

using Cause =
    std::variant<cause::Unlisted, cause::DiedWhileLeaving, cause::EtcdIsSilent,
                 cause::ReplacementWaits, cause::RaisesTolerance, cause::ClusterShrinks,
                 cause::GraceIsOver, cause::Leaves, cause::StepsDown, cause::LearnerLeaves,
                 cause::LearnerIsSilent, cause::LearnerIsStuck, cause::BetterNodeWaits,
                 cause::HasCaughtUp, cause::Joins, cause::KeepsSecondCopy>;

namespace wait_for {

// A dead voter has to be silent for `needed`.
struct EndOfPlannedStop {
  Silence silence;
  Duration needed{};
  bool flux_may_drop_it = false;  // which ends the wait
};
struct SilenceOfUnlisted {
  Silence silence;
  Duration needed{};
};
struct SilenceOfListed {
  Silence silence;
  Duration needed{};
};
struct EndOfGrace {
  Silence silence;
  Duration needed{};
};
// No time ends this wait, because the eviction would gain nothing.
struct UnlistingOrReplacement {
  Silence silence;
};

// A removal that is due otherwise.
struct AnotherBallot {};
struct EndOfPause {};
struct Budget {
  std::uint32_t used = 0;
  std::uint32_t allowed = 0;
};
struct Cosigners {
  std::size_t needed = 0;
  std::size_t living = 0;
};
struct Consent {};
struct AnotherPrimary {};
struct OtherVoter {
  std::string name;
};
struct DatabaseOn {
  std::string name;
};

// A learner or a newcomer.
struct SilenceOfLearner {
  Duration length{};
  Duration needed{};
};
struct NumberOfNodes {
  bool from_nodes = false;
};
struct BetterStanding {
  Standing present = Standing::kEligible;
};
struct EmptySeat {
  std::size_t seats = 0;
};
struct CatchingUp {
  Duration stuck_for{};
};
struct EmptyDisk {};
struct Listing {};
struct NoDeadVoter {
  std::string name;  // of one that is dead
};

}  // namespace wait_for

using Wait =
    std::variant<wait_for::EndOfPlannedStop, wait_for::SilenceOfUnlisted, wait_for::SilenceOfListed,
                 wait_for::EndOfGrace, wait_for::UnlistingOrReplacement, wait_for::AnotherBallot,
                 wait_for::EndOfPause, wait_for::Budget, wait_for::Cosigners, wait_for::Consent,
                 wait_for::AnotherPrimary, wait_for::OtherVoter, wait_for::DatabaseOn,
                 wait_for::SilenceOfLearner, wait_for::NumberOfNodes, wait_for::BetterStanding,
                 wait_for::EmptySeat, wait_for::CatchingUp, wait_for::EmptyDisk, wait_for::Listing,
                 wait_for::NoDeadVoter>;

inline record::Rule rule_of(const Cause& cause) {
  return std::visit([](const auto& each) { return each.kRule; }, cause);
}

// A record::Change before its reason is put into words.
struct DueChange {
  record::Kind kind = record::Kind::kRemove;
  MemberId member;  // zero for an addition
  NodeId node;
  std::string name;
  std::string peer_url;
  Cause cause;
};

struct WaitingChange {
  enum class Of : std::uint8_t {
    kEviction,
    kLeave,
    kStepDown,
    kLearner,
    kPromotion,
    kJoin
  };
  Of of = Of::kEviction;
  std::string name;
  Wait wait;
  std::optional<Cause> cause = {};      // of an eviction or a step-down that is due otherwise
  std::optional<Duration> waited = {};  // so far
  NodeId newcomer = {};                 // of a join
};

// ---- The remover: why a node cannot be it, and why it does not go on with a change ----

enum class Disqualification : std::uint8_t {
  kShadowMode,
  kStopping,
  kLeaving,
  kSteppingDown,
  kUnderBallot,
  kUnwell,
  kNoEtcdLeader,
  kNoVoter,
  kKeyIsNotBound,
  kRemovalIsDecided,
  kCutOffFromGossip,  // only ends a term
};

// Why a change that is due has no decision yet.
enum class Retry : std::uint8_t {
  kNextTry,
  kVotersSeeItListed,
};

// Why etcd must not be called for the open decision.
struct Objection {
  enum class Kind : std::uint8_t {
    // The record is at fault.
    kUnknownRule,
    kOtherQuestion,  // the ballot was about an eviction and the change is voluntary, or the reverse
    kBadCertificate,
    // The facts have changed since the decision.
    kVictimLives,
    kConsentHasEnded,
    kOtherVoters,
    kNodeIsGone,
    // The last look has failed, and is repeated.
    kTooFewEtcdsAnswer,
    kLearnerIsSilent,
  };
  Kind kind = Kind::kUnknownRule;
  verdict::CertificateFlaw certificate = {};  // for kBadCertificate
};

// What the open decision waits for.
namespace delay {

struct ForRemover {};
struct UntilNextTry {};
struct UntilVoid {
  Objection objection;
  Duration left{};
};
struct ForRemainingEtcds {
  std::size_t answered = 0;
  std::size_t needed = 0;
};
struct ForLearnersEtcd {};
struct KeyOrRecordChanged {};
struct VotersChanged {};
struct ForNoteOnDisk {};
struct ForAnotherLook {};
struct RequestFailed {
  std::string error;
};
struct CallRefused {
  std::string error;
};
struct ForMemberList {};

}  // namespace delay

using Delay =
    std::variant<delay::ForRemover, delay::UntilNextTry, delay::UntilVoid, delay::ForRemainingEtcds,
                 delay::ForLearnersEtcd, delay::KeyOrRecordChanged, delay::VotersChanged,
                 delay::ForNoteOnDisk, delay::ForAnotherLook, delay::RequestFailed,
                 delay::CallRefused, delay::ForMemberList>;

}  // namespace fluxpg::supervisor
