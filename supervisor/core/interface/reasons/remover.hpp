// Why a node cannot be the remover, and why the remover does not go on with a change.
// supervisor/core/report/membership.cpp has the sentences.
#pragma once

#include <string>
#include <variant>

#include "base/time.hpp"
#include "gossip/verdict/tally.hpp"

namespace fluxpg::supervisor {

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
