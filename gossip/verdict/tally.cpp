#include "gossip/verdict/tally.hpp"

#include "base/check.hpp"

namespace fluxpg::verdict {

namespace {

// A node that is cut off, or a copy of its volume, must not help to evict the member. But anyone
// may protect itself, and a voluntary removal needs the victim's consent. Its abstention would
// change nothing.
bool victim_may_cast(const Ballot& ballot, Choice choice) {
  return choice == Choice::kVeto || (choice == Choice::kAgree && ballot.is_voluntary());
}

// The voters that stay must be a majority by themselves, or the cluster stops with the removal. So
// the victim's consent is no vote, except of two voters: see cosigners_needed().
bool consent_is_a_vote(const Ballot& ballot) {
  return ballot.electorate.voters.size() == 2;
}

std::map<MemberId, const Vote*> valid_votes(const Certificate& certificate,
                                            const Bindings& bindings, const Signing& signing) {
  std::map<MemberId, const Vote*> by_voter;
  for (const Vote& vote : certificate.votes) {
    if (!check_vote(certificate.ballot, vote, bindings, signing))
      continue;
    const Vote*& counted = by_voter[vote.voter];
    if (counted == nullptr || counted->choice != Choice::kVeto)
      counted = &vote;
  }
  return by_voter;
}

void count_agreement(const Ballot& ballot, const Vote& vote, Tally& counted) {
  const bool is_consent = vote.voter == ballot.victim.member;
  if (is_consent)
    counted.consented = true;
  if (is_consent && !consent_is_a_vote(ballot))
    return;
  ++counted.agreeing;
  if (vote.listing == Listing::kUnlisted)
    ++counted.unlisted;
}

// One veto outweighs any majority: a member that one voter can reach is alive, and the others only
// have bad links to it.
Result result_of(const Ballot& ballot, const Tally& counted) {
  if (!counted.vetoes.empty())
    return Result::kVetoed;
  if (counted.agreeing < counted.needed)
    return Result::kOpen;
  if (ballot.is_voluntary() && !counted.consented)
    return Result::kOpen;
  return Result::kAgreed;
}

}  // namespace

Expected<void, VoteFlaw> check_vote(const Ballot& ballot, const Vote& vote,
                                    const Bindings& bindings, const Signing& signing) {
  if (vote.ballot != ballot.id)
    return unexpected(VoteFlaw::kOtherBallot);
  if (!ballot.electorate.contains(vote.voter))
    return unexpected(VoteFlaw::kNoVoter);
  const auto bound = bindings.find(vote.voter);
  if (bound == bindings.end())
    return unexpected(VoteFlaw::kNoKey);
  if (bound->second != vote.node)
    return unexpected(VoteFlaw::kOtherKey);
  if (vote.voter == ballot.victim.member && !victim_may_cast(ballot, vote.choice))
    return unexpected(VoteFlaw::kVictimMayNotCastIt);
  if (!signing.verify(vote.node, signed_bytes(ballot, vote), vote.signature))
    return unexpected(VoteFlaw::kWrongSignature);
  return {};
}

Tally tally(const Certificate& certificate, const Bindings& bindings, const Signing& signing) {
  const Ballot& ballot = certificate.ballot;
  const std::map<MemberId, const Vote*> votes = valid_votes(certificate, bindings, signing);
  Tally counted;
  counted.needed = ballot.electorate.majority();
  for (const MemberId voter : ballot.electorate.voters) {
    const auto found = votes.find(voter);
    if (found == votes.end()) {
      if (voter != ballot.victim.member || ballot.is_voluntary())
        counted.missing.push_back(voter);
      continue;
    }
    switch (found->second->choice) {
      case Choice::kAgree:
        count_agreement(ballot, *found->second, counted);
        break;
      case Choice::kVeto:
        counted.vetoes.push_back(voter);
        break;
      case Choice::kAbstain:
        ++counted.abstained;
        break;
    }
  }
  counted.result = result_of(ballot, counted);
  return counted;
}

Expected<void, CertificateFlaw> check_certificate(const Certificate& certificate, MemberId victim,
                                                  const Electorate& electorate,
                                                  const Bindings& bindings,
                                                  const Signing& signing) {
  using Kind = CertificateFlaw::Kind;
  const Ballot& ballot = certificate.ballot;
  if (ballot.victim.member != victim)
    return unexpected(CertificateFlaw{Kind::kOtherVictim, ballot.victim.member});
  if (ballot.electorate != electorate)
    return unexpected(CertificateFlaw{Kind::kOtherVoters, victim});
  if (!electorate.contains(victim))
    return unexpected(CertificateFlaw{Kind::kVictimWasNoVoter, victim});
  const Tally counted = tally(certificate, bindings, signing);
  switch (counted.result) {
    case Result::kAgreed:
      return {};
    case Result::kVetoed:
      return unexpected(CertificateFlaw{Kind::kVeto, victim, counted});
    case Result::kOpen:
      const bool has_majority = counted.agreeing >= counted.needed;
      const Kind kind = has_majority ? Kind::kNoConsent : Kind::kTooFewVotes;
      return unexpected(CertificateFlaw{kind, victim, counted});
  }
  CHECK(false);
}

}  // namespace fluxpg::verdict
