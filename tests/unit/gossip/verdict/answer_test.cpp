#include "gossip/verdict/answer.hpp"

#include <gtest/gtest.h>

namespace fluxpg::verdict {
namespace {

Ballot ballot() {
  Ballot result;
  result.electorate = {ClusterId{9}, {MemberId{1}, MemberId{2}, MemberId{3}}};
  result.victim.member = MemberId{3};
  return result;
}

Findings silent() {
  Findings findings;
  findings.own_list = ballot().electorate;
  findings.silent_etcd_wait = minutes(10);
  return findings;
}

TEST(Answer, SilentMemberIsDead) { EXPECT_EQ(judge(ballot(), silent()).choice, Choice::kAgree); }

TEST(Answer, SignOfLifeIsVeto) {
  Findings findings = silent();
  findings.is_unwell = true;
  findings.own_list.reset();
  findings.etcd_answered_as_victim = true;
  EXPECT_EQ(judge(ballot(), findings).choice, Choice::kVeto);
  findings.etcd_answered_as_victim = false;
  findings.victim_vouched = true;
  EXPECT_EQ(judge(ballot(), findings).choice, Choice::kVeto);
}

TEST(Answer, LeavingMemberNeedsAnnouncement) {
  Ballot leave = ballot();
  leave.why = kLeaveRule;
  Findings findings = silent();
  findings.etcd_answered_as_victim = findings.victim_vouched = findings.daemon_answered = true;
  EXPECT_EQ(judge(leave, findings).choice, Choice::kAbstain);
  findings.leaves = true;
  EXPECT_EQ(judge(leave, findings).choice, Choice::kAgree);
  EXPECT_EQ(judge(ballot(), findings).choice, Choice::kVeto) << "in an ordinary ballot, a sign of life is a veto";
  findings.own_list->voters.pop_back();
  EXPECT_EQ(judge(leave, findings).choice, Choice::kAbstain);
  findings.own_list.reset();
  EXPECT_EQ(judge(leave, findings).choice, Choice::kAbstain);
  findings = silent();
  findings.leaves = true;
  findings.is_unwell = true;
  EXPECT_EQ(judge(leave, findings).choice, Choice::kAbstain);
}

TEST(Answer, VictimOnlyVetoesOrConsents) {
  Findings findings = silent();
  findings.is_victim = true;
  EXPECT_EQ(judge(ballot(), findings).choice, Choice::kAbstain);
  Ballot leave = ballot();
  leave.why = kLeaveRule;
  EXPECT_EQ(judge(leave, findings).choice, Choice::kVeto);
  findings.leaves = true;
  EXPECT_EQ(judge(leave, findings).choice, Choice::kAgree);
}

TEST(Answer, UnhealthyVoterAbstains) {
  Findings findings = silent();
  findings.is_unwell = true;
  EXPECT_EQ(judge(ballot(), findings).choice, Choice::kAbstain);
  EXPECT_EQ(judge(ballot(), findings).ground, Ground::kUnwell);
}

TEST(Answer, OutdatedVoterAbstains) {
  Findings findings = silent();
  findings.own_list->voters.push_back(MemberId{4});
  EXPECT_EQ(judge(ballot(), findings).choice, Choice::kAbstain);
  findings = silent();
  findings.own_list->cluster = ClusterId{8};
  EXPECT_EQ(judge(ballot(), findings).choice, Choice::kAbstain);
  findings.own_list.reset();
  EXPECT_EQ(judge(ballot(), findings).choice, Choice::kAbstain);
}

TEST(Answer, SilentEtcdCountsAsDeadAfterWait) {
  Findings findings = silent();
  findings.daemon_answered = true;
  findings.vouched_ago = minutes(10) - milliseconds(1);
  EXPECT_EQ(judge(ballot(), findings).choice, Choice::kAbstain);
  findings.vouched_ago = minutes(10);
  EXPECT_EQ(judge(ballot(), findings).choice, Choice::kAgree);
}

}  // namespace
}  // namespace fluxpg::verdict
