// A voter leaves: what the remover checks between the decision and the call to etcd.
#include "tests/unit/supervisor/core/etcd/membership/change_fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

// Voter 3 wants to leave.
struct LeaveChangeTest : ChangeExecutorTest {
  LeaveChangeTest() { announce(true); }
  void announce(bool leaves) {
    gossip::NodeInfo info = core.member_info(3);
    info.leaving = leaves;
    core.hears(info);
  }
  void make_voter_2_unreachable() {
    gossip::NodeInfo info = core.member_info(2);
    info.roles = gossip::Roles{.standing = static_cast<std::uint32_t>(Standing::kUnreachable)};
    core.hears(info);
  }
  // The daemon of voter 2 stays alive. Its etcd answers or not.
  void run_while_voter_2(bool answers, MemberId as = MemberId{2}) {
    etcd::Status status;
    status.header = {kCluster, as, 1, 1};
    for (int i = 0; i < 100 && (i == 0 || stored().open()); ++i) {
      tick();
      for (auto asked = core.asked(); !asked.empty(); asked = core.asked()) {
        const bool is_status = std::holds_alternative<etcd::GetStatus>(asked[0].call);
        answer(asked[0], !is_status ? reply(asked[0].call) : answers ? etcd::Result(status) : failure(etcd::ErrorKind::kTimeout));
      }
      core.read();
      pass(seconds(1));
    }
  }
  record::Record leave(const std::vector<std::uint8_t>& signers) {
    record::Record record = removal(record::Outcome::kOpen, record::Rule::kLeave);
    record.certificate.ballot.why = verdict::kLeaveRule;
    record.certificate.votes.clear();
    for (const std::uint8_t signer : signers) {
      record.certificate.votes.push_back(core.vote(record.certificate.ballot, signer, verdict::Choice::kAgree));
    }
    return record;
  }
};

TEST_F(LeaveChangeTest, LiveVoterWithConsentIsRemoved) {
  be_remover();
  open(leave({1, 2, 3}));
  run_while_voter_2(true);
  EXPECT_EQ(removals_called, 1);
  EXPECT_EQ(stored().outcome, record::Outcome::kDone);
}

TEST_F(LeaveChangeTest, RemainingEtcdsAreAskedBeforeCall) {
  be_remover();
  core.open_record(leave({1, 2, 3}));
  tick();
  const auto asked = core.asked();
  ASSERT_EQ(calls<etcd::GetStatus>(asked).size(), 1U);
  EXPECT_EQ(asked[0].target.endpoint, core.observed().etcd_of(MemberId{2}, node_id(2))->endpoint);
}

// etcd would accept the removal, because the leaving member still counts for the quorum. Afterwards only one of two voters works.
TEST_F(LeaveChangeTest, TooFewRemainingEtcdsVoidLeave) {
  be_remover();
  core.open_record(leave({1, 2, 3}));
  run_while_voter_2(false);
  EXPECT_EQ(removals_called, 0);
  EXPECT_EQ(stored().outcome, record::Outcome::kVoid);
  EXPECT_EQ(stored().detail, "too few of the etcds that remain answer");
}

TEST_F(LeaveChangeTest, FreshVoteOfUnreachableVoterIsAnAnswer) {
  make_voter_2_unreachable();
  be_remover();
  open(leave({1, 2, 3}));
  run_while_voter_2(false);
  EXPECT_EQ(removals_called, 1);
}

// Another remover has written this decision, at any time.
TEST_F(LeaveChangeTest, OldVoteOfUnreachableVoterIsNoAnswer) {
  make_voter_2_unreachable();
  be_remover();
  core.open_record(leave({1, 2, 3}));
  run_while_voter_2(false);
  EXPECT_EQ(removals_called, 0);
  EXPECT_EQ(stored().outcome, record::Outcome::kVoid);
}

TEST_F(LeaveChangeTest, OtherEtcdAtRemainingVotersAddressIsNoAnswer) {
  be_remover();
  core.open_record(leave({1, 2, 3}));
  run_while_voter_2(true, MemberId{9});
  EXPECT_EQ(removals_called, 0);
  EXPECT_EQ(stored().outcome, record::Outcome::kVoid);
}

TEST_F(LeaveChangeTest, MissingConsentPreventsRemoval) {
  be_remover();
  core.open_record(leave({1, 2}));
  run();
  EXPECT_EQ(removals_called, 0);
  EXPECT_EQ(report::words(change.flaw().value()), "the member that leaves has not signed it");
}

TEST_F(LeaveChangeTest, ConsentDoesNotCountAsVote) {
  be_remover();
  core.open_record(leave({1, 3}));
  run();
  EXPECT_EQ(removals_called, 0);
}

TEST_F(LeaveChangeTest, ConsentIsValidForLeaveOnly) {
  be_remover();
  core.dead(3);
  record::Record other = leave({1, 2, 3});
  other.change.rule = record::Rule::kUnlisted;
  core.open_record(other);
  run();
  EXPECT_EQ(removals_called, 0);
  EXPECT_TRUE(change.flaw());
}

TEST_F(LeaveChangeTest, CancelBeforeCallRefutesLeave) {
  be_remover();
  open(leave({1, 2, 3}));
  announce(false);
  run();
  EXPECT_EQ(removals_called, 0);
  EXPECT_EQ(stored().outcome, record::Outcome::kRefuted);
}

TEST_F(LeaveChangeTest, SilentLeavingVoterIsNotRemoved) {
  be_remover();
  core.open_record(leave({1, 2, 3}));
  gossip::NodeInfo info = core.member_info(3);
  info.leaving = true;
  core.hears(info, gossip::State::kSuspect);
  run();
  core.never_heard(3);
  run();
  EXPECT_EQ(removals_called, 0);
}

TEST_F(LeaveChangeTest, TooFewLiveVotersRefuteLeave) {
  be_remover();
  open(leave({1, 2, 3}));
  core.dead(2);
  run();
  EXPECT_EQ(removals_called, 0);
  EXPECT_EQ(stored().outcome, record::Outcome::kRefuted) << "without asking their etcds first";
}

TEST_F(LeaveChangeTest, NextRemoverDoesNotCarryOutCancelledLeave) {
  be_remover();
  announce(false);
  core.open_record(leave({1, 2, 3}));
  run();
  EXPECT_EQ(removals_called, 0);
  EXPECT_TRUE(stored().open()) << "the remover that opened it may have called etcd";
}

}  // namespace
}  // namespace fluxpg::supervisor::test
