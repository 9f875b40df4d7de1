// Each rule of the check, with a certificate that it must refuse.
#include "supervisor/daemon/output/report/certificate.hpp"

#include <gtest/gtest.h>

#include "tests/unit/supervisor/daemon/output/status/snapshots.hpp"

namespace fluxpg::report {
namespace {

using record::samples::member;
using record::samples::node;

TEST(Certificate, MajorityOfSignedVotesIsValid) {
  const CertificateCheck result = check(signed_removal(), kVerifier);
  EXPECT_TRUE(result.valid);
  EXPECT_EQ(result.signatures, (std::vector<bool>{true, true}));
  EXPECT_EQ(result.why, "2 of 3 voters validly signed \"dead\", 2 were needed.");
}

TEST(Certificate, WrongSignatureIsRefused) {
  record::Record r = signed_removal();
  r.certificate.votes[1].signature.bytes[3] ^= 1;
  const CertificateCheck result = check(r, kVerifier);
  EXPECT_FALSE(result.valid);
  EXPECT_EQ(result.signatures, (std::vector<bool>{true, false}));
  EXPECT_EQ(result.why, "Only 1 of 3 voters validly signed \"dead\", 2 are needed.");
}

TEST(Certificate, ChangedVoteIsRefused) {
  record::Record r = signed_removal();
  r.certificate.votes[0].reason += "!";
  EXPECT_FALSE(check(r, kVerifier).valid);
}

TEST(Certificate, VoterCountsOnce) {
  record::Record r = signed_removal();
  r.certificate.votes[1] = r.certificate.votes[0];
  EXPECT_EQ(check(r, kVerifier).agreeing, 1U);
  EXPECT_FALSE(check(r, kVerifier).valid);
}

TEST(Certificate, OtherMembersDoNotCount) {
  record::Record r = signed_removal();
  r.certificate.votes[1].voter = member(9);
  sign_again(r);
  EXPECT_FALSE(check(r, kVerifier).valid);
}

TEST(Certificate, VotesOfOtherBallotDoNotCount) {
  record::Record r = signed_removal();
  r.certificate.votes[1].ballot.bytes[0] ^= 1;
  sign_again(r);
  EXPECT_FALSE(check(r, kVerifier).valid);
}

TEST(Certificate, AbstentionsDoNotCount) {
  record::Record r = signed_removal();
  r.certificate.votes[1].choice = verdict::Choice::kAbstain;
  sign_again(r);
  EXPECT_FALSE(check(r, kVerifier).valid);
}

TEST(Certificate, VetoIsRefused) {
  record::Record r = signed_removal();
  r.certificate.votes.push_back(r.certificate.votes[0]);
  r.certificate.votes[2].voter = member(3);
  r.certificate.votes[2].node = node(3);
  r.certificate.votes[2].choice = verdict::Choice::kVeto;
  sign_again(r);
  EXPECT_EQ(check(r, kVerifier).why, "Voter 8e9e05c521646903 signed \"alive\".");
  r.certificate.votes[2].signature.bytes[0] ^= 1;
  EXPECT_TRUE(check(r, kVerifier).valid) << "a forged veto does not count";
}

TEST(Certificate, OtherMemberOrVotersAreRefused) {
  record::Record r = signed_removal();
  r.change.member = member(2);
  EXPECT_EQ(check(r, kVerifier).why, "The ballot was about member 8e9e05c521646903.");
  r = signed_removal();
  r.electorate.voters.pop_back();
  EXPECT_EQ(check(r, kVerifier).why, "The ballot was held in another electorate.");
}

TEST(Certificate, LeaveNeedsConsent) {
  record::Record r = signed_removal();
  r.change.rule = record::Rule::kLeave;
  r.certificate.ballot.why = verdict::kLeaveRule;
  sign_again(r);
  EXPECT_EQ(check(r, kVerifier).why, "The member that leaves has not signed its consent.");
  r.certificate.votes.push_back(r.certificate.votes[0]);
  r.certificate.votes[2].voter = member(3);
  r.certificate.votes[2].node = node(3);
  sign_again(r);
  EXPECT_TRUE(check(r, kVerifier).valid);
  EXPECT_EQ(check(r, kVerifier).why, "2 of 3 voters validly signed that it may leave, 2 were needed; it consented itself.");
  r.certificate.votes.erase(r.certificate.votes.begin());
  EXPECT_FALSE(check(r, kVerifier).valid) << "its consent is not a vote";
}

TEST(Certificate, MissingCertificateIsRefused) {
  EXPECT_EQ(check(record::samples::promotion(), kVerifier).why, "There is no certificate.");
  EXPECT_FALSE(check(record::samples::promotion(), kVerifier).valid);
}

}  // namespace
}  // namespace fluxpg::report
