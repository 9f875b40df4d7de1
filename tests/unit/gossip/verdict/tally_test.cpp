#include "gossip/verdict/tally.hpp"

#include <gtest/gtest.h>

#include "supervisor/core/report/membership.hpp"
#include "tests/support/fake_signing.hpp"

namespace fluxpg::verdict {
namespace {

using fluxpg::testing::FakeSigning;
using fluxpg::testing::node_id;

// Voters 1 to 5. Voter 5 is the member under ballot. Node i signs for member i.
struct Case {
  Certificate certificate;
  Bindings bindings;
  FakeSigning signing{node_id(1)};

  explicit Case(std::uint64_t voters = 5) {
    certificate.ballot.id.bytes[0] = 7;
    certificate.ballot.electorate.cluster = ClusterId{99};
    certificate.ballot.victim.member = MemberId{voters};
    for (std::uint64_t i = 1; i <= voters; ++i) {
      certificate.ballot.electorate.voters.push_back(MemberId{i});
      bindings[MemberId{i}] = node_id(static_cast<std::uint8_t>(i));
    }
  }
  Vote vote(std::uint64_t voter, Choice choice) const {
    Vote vote;
    vote.ballot = certificate.ballot.id;
    vote.voter = MemberId{voter};
    vote.node = node_id(static_cast<std::uint8_t>(voter));
    vote.choice = choice;
    vote.signature = FakeSigning(vote.node).sign(signed_bytes(certificate.ballot, vote));
    return vote;
  }
  Case& add(std::uint64_t voter, Choice choice) {
    certificate.votes.push_back(vote(voter, choice));
    return *this;
  }
  Tally count() const { return tally(certificate, bindings, signing); }
};

TEST(Tally, NeedsMajorityOfAllVoters) {
  Case five;
  five.add(1, Choice::kAgree).add(2, Choice::kAgree);
  EXPECT_EQ(five.count().result, Result::kOpen);
  EXPECT_EQ(five.count().needed, 3U);
  five.add(3, Choice::kAgree);
  EXPECT_EQ(five.count().result, Result::kAgreed);
  Case four(4);
  four.add(1, Choice::kAgree).add(2, Choice::kAgree);
  EXPECT_EQ(four.count().result, Result::kOpen) << "2 of 4 are no majority";
}

TEST(Tally, LeaveNeedsConsentOfLeavingMember) {
  Case three(3);
  three.certificate.ballot.why = kLeaveRule;
  three.add(1, Choice::kAgree).add(3, Choice::kAgree);
  EXPECT_EQ(three.count().result, Result::kOpen) << "one other vote is no majority of three";
  EXPECT_TRUE(three.count().consented);
  three.add(2, Choice::kAgree);
  EXPECT_EQ(three.count().result, Result::kAgreed);
  Case unasked(3);
  unasked.certificate.ballot.why = kLeaveRule;
  unasked.add(1, Choice::kAgree).add(2, Choice::kAgree);
  EXPECT_EQ(unasked.count().result, Result::kOpen);
  EXPECT_EQ(unasked.count().missing, std::vector<MemberId>{MemberId{3}}) << "its signature is missing";
  unasked.add(3, Choice::kVeto);
  EXPECT_EQ(unasked.count().result, Result::kVetoed);
}

TEST(Tally, ConsentIsValidForOneBallot) {
  Case now(3);
  now.certificate.ballot.why = kLeaveRule;
  Case before = now;
  before.certificate.ballot.id.bytes[0] = 8;
  now.add(1, Choice::kAgree).add(2, Choice::kAgree);
  now.certificate.votes.push_back(before.vote(3, Choice::kAgree));
  EXPECT_EQ(now.count().result, Result::kOpen);
  // Pretend that the vote belongs to this ballot. Then its signature does not fit.
  now.certificate.votes.back().ballot = now.certificate.ballot.id;
  EXPECT_EQ(check_vote(now.certificate.ballot, now.certificate.votes.back(), now.bindings, now.signing),
            unexpected(VoteFlaw::kWrongSignature));
}

TEST(Tally, SingleVetoWins) {
  Case five;
  five.add(1, Choice::kAgree).add(2, Choice::kAgree).add(3, Choice::kAgree).add(4, Choice::kVeto);
  EXPECT_EQ(five.count().result, Result::kVetoed);
  EXPECT_EQ(five.count().vetoes, std::vector<MemberId>{MemberId{4}});
}

TEST(Tally, MemberUnderBallotMayOnlyVeto) {
  Case three(3);
  three.add(1, Choice::kAgree).add(3, Choice::kAgree);
  EXPECT_EQ(three.count().agreeing, 1U);
  three.add(2, Choice::kAgree).add(3, Choice::kVeto);
  EXPECT_EQ(three.count().result, Result::kVetoed);
}

TEST(Tally, VoterCountsOnceAndVetoStays) {
  Case five;
  five.add(1, Choice::kAgree).add(1, Choice::kAgree).add(1, Choice::kAgree);
  EXPECT_EQ(five.count().agreeing, 1U);
  five.add(2, Choice::kVeto).add(2, Choice::kAgree);
  EXPECT_EQ(five.count().result, Result::kVetoed);
}

TEST(Tally, AbstentionIsNoVote) {
  Case three(3);
  three.add(1, Choice::kAgree).add(2, Choice::kAbstain);
  EXPECT_EQ(three.count().result, Result::kOpen);
  EXPECT_EQ(three.count().abstained, 1U);
  EXPECT_TRUE(three.count().missing.empty());
}

TEST(Tally, InvalidVotesDoNotCount) {
  const Case five;
  const auto checked = [&five](Vote vote) { return check_vote(five.certificate.ballot, vote, five.bindings, five.signing); };
  EXPECT_TRUE(checked(five.vote(1, Choice::kAgree)));

  Vote forged = five.vote(1, Choice::kAbstain);
  forged.choice = Choice::kAgree;
  EXPECT_EQ(checked(forged), unexpected(VoteFlaw::kWrongSignature));
  Vote relisted = five.vote(1, Choice::kAgree);
  relisted.listing = Listing::kUnlisted;
  EXPECT_EQ(checked(relisted), unexpected(VoteFlaw::kWrongSignature));
  Vote outsider = five.vote(1, Choice::kAgree);
  outsider.voter = MemberId{77};
  EXPECT_EQ(checked(outsider), unexpected(VoteFlaw::kNoVoter));
  Vote impostor = five.vote(1, Choice::kAgree);
  impostor.voter = MemberId{2};
  EXPECT_EQ(checked(impostor), unexpected(VoteFlaw::kOtherKey));
  Vote other = five.vote(1, Choice::kAgree);
  other.ballot.bytes[0] = 8;
  EXPECT_EQ(checked(other), unexpected(VoteFlaw::kOtherBallot));
  Case unbound;
  unbound.bindings.erase(MemberId{1});
  EXPECT_EQ(check_vote(unbound.certificate.ballot, unbound.vote(1, Choice::kAgree), unbound.bindings, unbound.signing),
            unexpected(VoteFlaw::kNoKey));
}

TEST(Tally, VoteIsValidForItsVotersOnly) {
  Case five;
  const Vote vote = five.vote(1, Choice::kAgree);
  five.certificate.ballot.electorate.voters.push_back(MemberId{6});
  EXPECT_EQ(check_vote(five.certificate.ballot, vote, five.bindings, five.signing), unexpected(VoteFlaw::kWrongSignature));
}

TEST(Certificate, OtherMemberOrVotersAreRefused) {
  Case three(3);
  const Electorate electorate = three.certificate.ballot.electorate;
  three.add(1, Choice::kAgree);
  const auto flaw_for = [&three](MemberId victim, const Electorate& e) {
    const auto checked = check_certificate(three.certificate, victim, e, three.bindings, three.signing);
    return checked ? "" : report::words(checked.error());
  };
  EXPECT_EQ(flaw_for(MemberId{3}, electorate), "only 1 of the 2 needed votes are valid");
  three.add(2, Choice::kAgree);
  EXPECT_EQ(flaw_for(MemberId{3}, electorate), "");
  EXPECT_EQ(flaw_for(MemberId{2}, electorate), "its certificate is about member 3");
  Electorate grown = electorate;
  grown.voters.push_back(MemberId{4});
  EXPECT_EQ(flaw_for(MemberId{3}, grown), "its certificate is for other voters");
  Electorate swapped = electorate;
  swapped.voters[0] = MemberId{9};
  EXPECT_EQ(flaw_for(MemberId{3}, swapped), "its certificate is for other voters") << "of the same size";
  three.add(3, Choice::kVeto);
  EXPECT_EQ(flaw_for(MemberId{3}, electorate), "its certificate contains a veto");
}

TEST(Tally, DescriptionNamesMissingVoters) {
  Case five;
  five.add(1, Choice::kAgree).add(2, Choice::kAgree);
  EXPECT_EQ(report::words(five.count(), {{MemberId{3}, "node-c"}}), "2 of 3 needed votes say dead, 1 missing; no vote from node-c, 4");
}

}  // namespace
}  // namespace fluxpg::verdict
