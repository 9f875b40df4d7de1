#include <algorithm>

#include "supervisor/core/etcd/ballot/responder.hpp"
#include "supervisor/core/observation/attestation.hpp"
#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

using verdict::Choice;

struct Voting : ::testing::Test {
  Voting() {
    ballot.id = core.random.nonce();
    ballot.opener = node_id(2);
    ballot.victim.member = MemberId{3};
    ballot.victim.node = node_id(3);
    ballot.electorate = core.view.electorate();
  }
  bool open() { return voter.open(core.now, core.observed(), ballot, kRoute, core.out); }
  void answer_list() {
    for (const Asked& one : core.asked()) {
      if (std::holds_alternative<etcd::ListMembers>(one.call))
        voter.handle(core.now, std::get<VoteRequest>(one.purpose), core.etcd.answer(one.call));
      if (std::holds_alternative<etcd::GetStatus>(one.call)) status_asked = one;
    }
  }
  void answer_status(MemberId as, ClusterId cluster = kCluster) {
    etcd::Status status;
    status.header = {cluster, as, 1, 1};
    voter.note_life(status.header);
    if (const auto* request = std::get_if<VoteRequest>(&status_asked.purpose)) voter.handle(core.now, *request, status);
  }
  gossip::Answered signed_status(Duration rtt, MemberId member = MemberId{3}) {
    const Nonce nonce = core.random.nonce();
    return {node_id(3), nonce, rtt, make_statement(FakeSigning(node_id(3)), nonce, member, kCluster, seconds(1))};
  }
  void receive(const gossip::Answered& answered) { voter.heard(core.now, core.observed(), answered); }
  std::vector<BallotResponder::Answer> tick() { return voter.tick(core.now, core.observed()); }
  verdict::Vote only_vote() {
    const auto ready = tick();
    EXPECT_EQ(ready.size(), 1U);
    return ready.empty() ? verdict::Vote{} : ready[0].vote;
  }
  CoreFixture core;
  BallotResponder voter;
  verdict::Ballot ballot;
  Asked status_asked;
};

TEST_F(Voting, EtcdAnswerVetoesAllBallotsAboutThatMember) {
  core.dead(3);
  ASSERT_TRUE(open());
  answer_list();
  const Asked first = status_asked;
  ballot.id = core.random.nonce();
  ASSERT_TRUE(open());
  answer_list();
  status_asked = first;
  answer_status(MemberId{3});
  const auto ready = tick();
  ASSERT_EQ(ready.size(), 2U);
  EXPECT_EQ(ready[0].vote.choice, Choice::kVeto);
  EXPECT_EQ(ready[1].vote.choice, Choice::kVeto);
}

TEST_F(Voting, VictimSilentForWholeWaitGetsSignedDeadVote) {
  core.dead(3);
  EXPECT_TRUE(open()) << "the caller must ping the victim";
  answer_list();
  EXPECT_FALSE(status_asked.target.own);
  EXPECT_EQ(status_asked.target.endpoint, (Endpoint{address_of(3), 2379}));
  core.pass(core.config.rules.evidence_wait - milliseconds(1));
  EXPECT_TRUE(tick().empty());
  core.pass(milliseconds(1));
  const verdict::Vote vote = only_vote();
  EXPECT_EQ(vote.choice, Choice::kAgree);
  EXPECT_EQ(vote.listing, verdict::Listing::kListed);
  EXPECT_TRUE(verdict::check_vote(ballot, vote, core.view.keys(), core.signing));
}

// Found by random seeds: the victim's etcd was back while the vote was still on its way.
TEST_F(Voting, DeadVoteIsNotRepeatedAfterTheVictimsEtcdAnswered) {
  core.dead(3);
  open();
  answer_list();
  core.pass(core.config.rules.evidence_wait);
  EXPECT_EQ(only_vote().choice, Choice::kAgree);
  open();
  EXPECT_EQ(core.done<Send>().size(), 1U);
  answer_status(MemberId{3});
  open();
  EXPECT_TRUE(core.done<Send>().empty());
}

// A leaving member is alive, so its etcd answers all the time.
TEST_F(Voting, ConsentToLeaveIsRepeatedAfterTheMembersEtcdAnswered) {
  ballot.why = verdict::kLeaveRule;
  gossip::NodeInfo leaving = core.member_info(3);
  leaving.leaving = true;
  core.hears(leaving);
  open();
  answer_list();
  core.pass(core.config.rules.evidence_wait);
  EXPECT_EQ(only_vote().choice, Choice::kAgree);
  answer_status(MemberId{3});
  core.done<Send>();
  open();
  EXPECT_EQ(core.done<Send>().size(), 1U);
}

// Found by random seeds: the node signed, was stopped for 50 s, and then received the ballot a second time.
TEST_F(Voting, DeadVoteIsNotRepeatedByANodeThatWasStopped) {
  core.dead(3);
  open();
  answer_list();
  core.pass(core.config.rules.evidence_wait);
  EXPECT_EQ(only_vote().choice, Choice::kAgree);
  core.unwell = "just resumed from a suspension of 50000 ms";
  open();
  EXPECT_TRUE(core.done<Send>().empty());
}

TEST_F(Voting, AnswerOfVictimsEtcdIsImmediateVeto) {
  open();
  answer_list();
  answer_status(MemberId{3});
  EXPECT_EQ(only_vote().choice, Choice::kVeto);
}

TEST_F(Voting, OtherEtcdAtVictimsAddressIsNoVeto) {
  core.dead(3);
  open();
  answer_list();
  answer_status(MemberId{33});
  EXPECT_TRUE(tick().empty());
  answer_status(MemberId{3}, ClusterId{0xbad});
  EXPECT_TRUE(tick().empty());
  core.pass(core.config.rules.evidence_wait);
  EXPECT_EQ(only_vote().choice, Choice::kAgree);
}

TEST_F(Voting, FreshSignedEtcdStatusIsVeto) {
  open();
  answer_list();
  core.pass(milliseconds(50));
  receive(signed_status(milliseconds(20)));
  EXPECT_EQ(only_vote().choice, Choice::kVeto);
}

TEST_F(Voting, AnswerToPingBeforeBallotIsNoVeto) {
  core.dead(3);
  open();
  answer_list();
  core.pass(milliseconds(50));
  receive(signed_status(milliseconds(51)));
  EXPECT_TRUE(tick().empty());
  core.pass(core.config.rules.evidence_wait);
  EXPECT_EQ(only_vote().choice, Choice::kAgree);
}

TEST_F(Voting, StatusOfOtherMemberCausesAbstention) {
  open();
  answer_list();
  core.pass(milliseconds(50));
  receive(signed_status(milliseconds(20), MemberId{33}));
  EXPECT_TRUE(tick().empty());
  core.pass(core.config.rules.evidence_wait);
  EXPECT_EQ(only_vote().choice, Choice::kAbstain);
}

TEST_F(Voting, EtcdSilentForTenMinutesIsDeadDespiteLiveDaemon) {
  open();
  answer_list();
  core.pass(core.config.rules.silent_etcd_wait);
  gossip::Answered bare{node_id(3), core.random.nonce(), milliseconds(1), {}};
  receive(bare);
  EXPECT_EQ(only_vote().choice, Choice::kAgree);
}

TEST_F(Voting, MemberListIsReadLocallyFromOwnEtcd) {
  ASSERT_TRUE(open());
  const auto asked = core.asked();
  const auto list =
      std::find_if(asked.begin(), asked.end(), [](const Asked& a) { return std::holds_alternative<etcd::ListMembers>(a.call); });
  ASSERT_NE(list, asked.end());
  EXPECT_TRUE(list->target.own);
  EXPECT_FALSE(std::get<etcd::ListMembers>(list->call).linearizable);
}

TEST_F(Voting, MissingMemberListCausesAbstention) {
  core.dead(3);
  open();
  core.pass(core.config.rules.evidence_wait);
  EXPECT_EQ(only_vote().choice, Choice::kAbstain);
}

TEST_F(Voting, DifferentMemberListCausesAbstention) {
  core.dead(3);
  open();
  core.etcd.members.push_back({MemberId{4}, "n4", {}, {}, false});
  answer_list();
  core.pass(core.config.rules.evidence_wait);
  EXPECT_EQ(only_vote().choice, Choice::kAbstain);
}

TEST_F(Voting, FailedSelfCheckCausesAbstention) {
  core.dead(3);
  open();
  answer_list();
  core.pass(core.config.rules.evidence_wait);
  core.unwell = "just resumed";
  EXPECT_EQ(only_vote().choice, Choice::kAbstain);
}

TEST_F(Voting, RepeatedBallotGetsSameVote) {
  core.dead(3);
  open();
  answer_list();
  core.pass(core.config.rules.evidence_wait);
  const verdict::Vote first = only_vote();
  core.asked();
  core.hears(core.member_info(3));
  EXPECT_FALSE(open());
  EXPECT_TRUE(core.asked().empty()) << "etcd is not asked again";
  const auto sent = core.done<Send>();
  ASSERT_EQ(sent.size(), 1U);
  EXPECT_EQ(std::get<verdict::Vote>(sent[0].message), first);
  EXPECT_TRUE(sent[0].to == gossip::Destination{kRoute});
}

TEST_F(Voting, BallotOfOtherVotersIsIgnored) {
  ballot.electorate.voters = {MemberId{2}, MemberId{3}, MemberId{4}};
  EXPECT_FALSE(open());
  EXPECT_TRUE(core.asked().empty());
  core.pass(minutes(1));
  EXPECT_TRUE(tick().empty());
}

TEST_F(Voting, VictimUnknownToGossipIsAskedAtAddressInEtcd) {
  core.never_heard(3);
  open();
  answer_list();
  EXPECT_EQ(status_asked.target.endpoint, (Endpoint{address_of(3), 2379}));
  EXPECT_EQ(status_asked.target.host_name, host_name(node_id(3)));
}

TEST_F(Voting, VictimVetoesOnlyIfItsOwnEtcdAnswers) {
  ballot.victim.member = MemberId{1};
  ballot.victim.node = node_id(1);
  EXPECT_FALSE(open()) << "a node does not ping itself";
  answer_list();
  EXPECT_TRUE(status_asked.target.own);
  EXPECT_TRUE(voter.under_ballot(core.now));
  answer_status(MemberId{1});
  EXPECT_EQ(only_vote().choice, Choice::kVeto);

  ballot.id = core.random.nonce();
  open();
  answer_list();
  core.pass(core.config.rules.evidence_wait);
  EXPECT_EQ(only_vote().choice, Choice::kAbstain);
  core.pass(seconds(10));
  EXPECT_FALSE(voter.under_ballot(core.now));
}

TEST_F(Voting, IgnoresBallotsWhileSixteenAreOpen) {
  for (int i = 0; i < 100; ++i) {
    ballot.id = core.random.nonce();
    open();
  }
  core.pass(core.config.rules.evidence_wait);
  EXPECT_EQ(tick().size(), 16U);
}

}  // namespace
}  // namespace fluxpg::supervisor::test
