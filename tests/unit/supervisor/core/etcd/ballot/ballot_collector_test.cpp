#include "supervisor/core/etcd/ballot/collector.hpp"
#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

using State = BallotCollector::State;
using verdict::Choice;

struct BallotCollectorTest : ::testing::Test {
  void open(std::uint8_t victim) {
    record::Change change{record::Kind::kRemove, MemberId{victim}, node_id(victim), "n", "https://n:2380", record::Rule::kUnlisted, ""};
    collector.open(core.now, core.observed(), change, true, core.out);
  }
  verdict::Vote vote(std::uint8_t voter, Choice choice) const { return core.vote(collector.certificate().ballot, voter, choice); }
  void take(const verdict::Vote& vote) { collector.take(core.now, core.observed(), vote); }
  void take(std::uint8_t voter, Choice choice) { take(vote(voter, choice)); }
  void after(Duration time) {
    core.pass(time);
    collector.tick(core.now, core.observed(), core.out);
  }
  std::vector<NodeId> sent_to() {
    std::vector<NodeId> result;
    for (const Send& send : core.done<Send>()) {
      for (std::uint8_t i = 1; i <= 9; ++i) {
        if (std::get<Endpoint>(send.to) == info_of(i).gossip_endpoint()) result.push_back(node_id(i));
      }
    }
    return result;
  }
  std::uint64_t counted(const std::string& name) const {
    const auto found = collector.counters().find(name);
    return found == collector.counters().end() ? 0 : found->second;
  }
  CoreFixture core{5};
  BallotCollector collector;
};

TEST_F(BallotCollectorTest, BallotHasVictimVotersAndRevision) {
  core.open_record([] {
    record::Record closed;
    closed.outcome = record::Outcome::kDone;
    return closed;
  }());
  core.dead(5);
  open(5);
  const verdict::Ballot& ballot = collector.certificate().ballot;
  EXPECT_EQ(ballot.victim.member, MemberId{5});
  EXPECT_EQ(ballot.victim.node, node_id(5));
  EXPECT_EQ(ballot.victim.incarnation, Incarnation{1});
  EXPECT_EQ(ballot.electorate.voters.size(), 5U);
  EXPECT_EQ(ballot.revision, core.view.record_revision());
  EXPECT_TRUE(ballot.revision);
  EXPECT_EQ(sent_to(), (std::vector<NodeId>{node_id(2), node_id(3), node_id(4), node_id(5)})) << "the victim may veto";
}

TEST_F(BallotCollectorTest, MajorityWaitsForRemainingVoters) {
  core.dead(5);
  open(5);
  take(1, Choice::kAgree);
  take(2, Choice::kAgree);
  take(3, Choice::kAgree);
  EXPECT_EQ(collector.state(), State::kCollecting);
  take(4, Choice::kVeto);
  EXPECT_EQ(collector.state(), State::kVetoed);
}

TEST_F(BallotCollectorTest, EndsAtOnceIfAllLiveVotersAnswered) {
  core.dead(5);
  open(5);
  for (std::uint8_t i = 1; i <= 3; ++i) take(i, Choice::kAgree);
  take(4, Choice::kAbstain);
  EXPECT_EQ(collector.state(), State::kAgreed);
}

TEST_F(BallotCollectorTest, DeadVoterDoesNotBlockMajority) {
  core.dead(4);
  core.dead(5);
  open(5);
  for (std::uint8_t i = 1; i <= 3; ++i) take(i, Choice::kAgree);
  after(core.config.rules.evidence_wait * 2 - milliseconds(1));
  EXPECT_EQ(collector.state(), State::kCollecting);
  after(milliseconds(1));
  EXPECT_EQ(collector.state(), State::kAgreed);
}

TEST_F(BallotCollectorTest, EndsAtTimeLimitWithoutMajority) {
  core.dead(5);
  open(5);
  take(1, Choice::kAgree);
  take(2, Choice::kAgree);
  take(3, Choice::kAbstain);
  after(core.config.rules.ballot_bound - milliseconds(1));
  EXPECT_EQ(collector.state(), State::kCollecting);
  after(milliseconds(1));
  EXPECT_EQ(collector.state(), State::kNotEnough);
  take(4, Choice::kAgree);
  EXPECT_EQ(collector.state(), State::kNotEnough);
}

TEST_F(BallotCollectorTest, LateVoteDoesNotCountIfTimerIsLateToo) {
  core.dead(5);
  open(5);
  take(1, Choice::kAgree);
  take(2, Choice::kAgree);
  take(3, Choice::kAbstain);
  core.pass(core.config.rules.ballot_bound);
  take(4, Choice::kAgree);
  EXPECT_EQ(collector.state(), State::kCollecting);
  after(Duration::zero());
  EXPECT_EQ(collector.state(), State::kNotEnough);
}

TEST_F(BallotCollectorTest, BallotIsRepeatedToMissingVotersOnly) {
  core.dead(5);
  open(5);
  sent_to();
  take(2, Choice::kAgree);
  after(milliseconds(100));
  EXPECT_TRUE(sent_to().empty());
  after(milliseconds(600));
  EXPECT_EQ(sent_to(), (std::vector<NodeId>{node_id(3), node_id(4), node_id(5)}));
}

TEST_F(BallotCollectorTest, InvalidVotesAreOnlyCounted) {
  core.dead(5);
  open(5);
  verdict::Vote forged = vote(2, Choice::kAgree);
  forged.choice = Choice::kVeto;  // changed into a veto on the way
  take(forged);
  verdict::Vote non_member = vote(9, Choice::kVeto);
  take(non_member);
  verdict::Vote wrong_member = vote(2, Choice::kVeto);
  wrong_member.voter = MemberId{3};
  take(wrong_member);
  take(5, Choice::kAgree);  // the victim may only veto
  EXPECT_EQ(collector.state(), State::kCollecting);
  EXPECT_EQ(counted("verdict.invalid_votes"), 4U);
  EXPECT_TRUE(collector.certificate().votes.empty());
}

TEST_F(BallotCollectorTest, OtherBallotAndRepeatedVoteAreIgnored) {
  core.dead(5);
  open(5);
  verdict::Vote other = vote(2, Choice::kVeto);
  other.ballot.bytes[3] ^= 1;
  take(other);
  take(2, Choice::kAgree);
  take(2, Choice::kAgree);
  EXPECT_EQ(collector.certificate().votes.size(), 1U);
  EXPECT_EQ(collector.tally().agreeing, 1U);
}

TEST_F(BallotCollectorTest, FailedBallotIsNotRepeatedFor30Seconds) {
  open(5);
  take(4, Choice::kVeto);
  EXPECT_TRUE(collector.contested(core.now, MemberId{5}));
  EXPECT_FALSE(collector.contested(core.now, MemberId{4}));
  core.pass(seconds(30));
  EXPECT_FALSE(collector.contested(core.now, MemberId{5}));
  open(4);
  after(core.config.rules.ballot_bound);
  EXPECT_TRUE(collector.contested(core.now, MemberId{4}));
}

TEST_F(BallotCollectorTest, VictimCanVeto) {
  open(5);
  take(5, Choice::kVeto);
  EXPECT_EQ(collector.state(), State::kVetoed);
  EXPECT_EQ(collector.view(core.now, core.observed())->state, State::kVetoed);
}

}  // namespace
}  // namespace fluxpg::supervisor::test
