// Counts the votes of a ballot, and decides whether they agree.
//
// The voters agree if a majority of all of them does, and none vetoes. Dead voters count towards
// that majority's size. So only one side of a partition can ever agree, and one of two voters can
// never be evicted.
#pragma once

#include <map>
#include <vector>

#include "base/expected.hpp"
#include "base/signing.hpp"
#include "gossip/verdict/types.hpp"

namespace fluxpg::verdict {

// Which node's key signs for an etcd member, as etcd itself stores it.
using Bindings = std::map<MemberId, NodeId>;

enum class VoteFlaw : std::uint8_t {
  kOtherBallot,
  kNoVoter,
  kNoKey,     // for this voter, in the bindings
  kOtherKey,  // than the one that is bound to this voter
  kVictimMayNotCastIt,
  kWrongSignature,
};

// Succeeds if the vote counts.
Expected<void, VoteFlaw> check_vote(const Ballot& ballot, const Vote& vote,
                                    const Bindings& bindings, const Signing& signing);

enum class Result : std::uint8_t {
  kOpen,  // too few agree so far, and none vetoes
  kAgreed,
  kVetoed,
};

struct Tally {
  Result result = Result::kOpen;
  std::size_t needed = 0;    // a majority of all voters
  std::size_t agreeing = 0;  // the votes that count towards `needed`
  std::size_t unlisted = 0;  // of those, the ones whose voter sees the victim as unlisted
  bool consented = false;    // the victim has agreed to its voluntary removal
  std::size_t abstained = 0;
  std::vector<MemberId> vetoes;
  std::vector<MemberId> missing;  // voters without a valid vote, except the victim of an eviction
};

// Counts the valid votes. If a voter sent several, the last one counts, but a veto stays a veto.
Tally tally(const Certificate& certificate, const Bindings& bindings, const Signing& signing);

struct CertificateFlaw {
  enum class Kind : std::uint8_t {
    kOtherVictim,
    kOtherVoters,
    kVictimWasNoVoter,
    kVeto,
    kTooFewVotes,
    kNoConsent,
  };
  Kind kind = Kind::kTooFewVotes;
  MemberId victim = {};  // of the certificate
  Tally counted = {};    // for the last three kinds
};

// Succeeds if the certificate proves that exactly these voters agree about exactly this member.
Expected<void, CertificateFlaw> check_certificate(const Certificate& certificate, MemberId victim,
                                                  const Electorate& electorate,
                                                  const Bindings& bindings, const Signing& signing);

}  // namespace fluxpg::verdict
