#include "supervisor/core/etcd/membership/planner.hpp"

#include <gtest/gtest.h>

#include "supervisor/core/interface/quorum.hpp"
#include "supervisor/core/report/membership.hpp"
#include "tests/support/fake_signing.hpp"

namespace fluxpg::supervisor {
namespace {

using discovery::Presence;
using fluxpg::testing::node_id;
using record::Kind;

const MembershipSettings kRules;

MemberFacts live_member(std::uint8_t number, Presence presence = Presence::kListed) {
  MemberFacts facts;
  facts.member = MemberId{number};
  facts.node = node_id(number);
  facts.name = "n" + std::to_string(number);
  facts.alive = true;
  facts.presence = presence;
  return facts;
}

MemberFacts dead_member(std::uint8_t number, Duration silent_for, Presence presence = Presence::kListed) {
  MemberFacts facts = live_member(number, presence);
  facts.alive = false;
  facts.silent_for = silent_for;
  return facts;
}

NewcomerFacts joining_node(Duration waits = minutes(5)) { return {node_id(99), "new", "https://n-new:2380", waits, waits, true}; }

PlanInput cluster(std::uint8_t voters, std::uint32_t instances = 0) {
  PlanInput input;
  for (std::uint8_t i = 1; i <= voters; ++i) input.voters.push_back(live_member(i));
  input.instances = instances == 0 ? voters : instances;
  return input;
}

std::string rule(const PlanInput& input, const MembershipSettings& rules = kRules) {
  const Plan made = plan(input, rules);
  return made.change ? to_text(rule_of(made.change->cause)) : "";
}

std::string first_wait(const PlanInput& input) {
  const Plan made = plan(input, kRules);
  return made.waiting.empty() ? "" : report::activity_of(made.waiting.front()).waits_for;
}

TEST(Plan, HealthyClusterNeedsNoChange) {
  const Plan made = plan(cluster(3), kRules);
  EXPECT_FALSE(made.change);
  EXPECT_TRUE(made.waiting.empty());
}

// Found by seed 7687: the API hung while the remover's daemon started, and the fourth of four nodes became a voter.
TEST(Plan, UnknownNumberOfInstancesAddsNoMember) {
  PlanInput input = cluster(3);
  input.instances = 0;
  input.newcomers = {joining_node()};
  EXPECT_EQ(rule(input), "");
  EXPECT_NE(first_wait(input).find("the number of instances"), std::string::npos);
  input.newcomers.clear();
  input.learners = {live_member(4)};
  input.learners[0].in_sync = true;
  EXPECT_EQ(rule(input), "");
  EXPECT_NE(first_wait(input).find("the number of instances"), std::string::npos);
  input.instances = 5;
  EXPECT_EQ(rule(input), "seat-empty");
}

TEST(Plan, LiveUnlistedVoterStays) {
  PlanInput input = cluster(3);
  input.voters[2].presence = Presence::kUnlisted;
  input.newcomers = {joining_node()};
  EXPECT_EQ(rule(input), "");
}

TEST(Plan, UnlistedDeadVoterOfSevenIsEvictedAfter30Seconds) {
  PlanInput input = cluster(7);
  input.voters[2] = dead_member(3, seconds(30) - milliseconds(1), Presence::kUnlisted);
  EXPECT_EQ(rule(input), "");
  EXPECT_NE(first_wait(input).find("evicted after 30 s"), std::string::npos);
  input.voters[2].silent_for = seconds(30);
  EXPECT_EQ(rule(input), "unlisted");
}

TEST(Plan, UnlistedDeadVoterIsEvictedAfter15Seconds) {
  PlanInput input = cluster(3);
  input.voters[2] = dead_member(3, seconds(15), Presence::kUnlisted);
  ASSERT_EQ(rule(input), "unlisted");
  EXPECT_EQ(plan(input, kRules).change->member, MemberId{3});
  EXPECT_EQ(plan(input, kRules).change->kind, Kind::kRemove);
  input.voters[2].silent_for = seconds(15) - milliseconds(1);
  EXPECT_EQ(rule(input), "");
}

TEST(Plan, ListedDeadVoterIsReplacedAfterAMinute) {
  PlanInput input = cluster(3);
  input.voters[2] = dead_member(3, seconds(60));
  input.newcomers = {joining_node()};
  EXPECT_EQ(rule(input), "listed-replacement");
  input.voters[2].silent_for = seconds(60) - milliseconds(1);
  EXPECT_EQ(rule(input), "");
}

TEST(Plan, ReplacementNeedsFiveMinutesAndNoData) {
  PlanInput input = cluster(3);
  input.voters[2] = dead_member(3, minutes(3));
  for (const int lack : {0, 1, 2}) {
    NewcomerFacts young = joining_node();
    if (lack == 0) young.alive_for = minutes(5) - milliseconds(1);
    if (lack == 1) young.listed_for = minutes(5) - milliseconds(1);
    if (lack == 2) young.fresh = false;
    input.newcomers = {young};
    EXPECT_EQ(rule(input), "") << lack;
  }
}

TEST(Plan, TwoDeadVotersOfFiveAreEvictedAfterAMinute) {
  PlanInput input = cluster(5);
  input.voters[3] = dead_member(4, minutes(1));
  input.voters[4] = dead_member(5, minutes(2));
  ASSERT_EQ(rule(input), "tolerance");
  EXPECT_EQ(plan(input, kRules).change->member, MemberId{5}) << "the voter that was silent longest goes first";
  input.voters[3].silent_for = input.voters[4].silent_for = seconds(59);
  EXPECT_EQ(rule(input), "");
}

TEST(Plan, OneListedDeadVoterOfFiveIsEvictedAfter15Minutes) {
  PlanInput input = cluster(5);
  input.voters[4] = dead_member(5, minutes(15) - milliseconds(1));
  EXPECT_EQ(rule(input), "");
  input.voters[4].silent_for = minutes(15);
  EXPECT_EQ(rule(input), "listed-grace");
}

TEST(Plan, ListedDeadVoterOfThreeStaysWithoutReplacement) {
  PlanInput input = cluster(3);
  input.voters[2] = dead_member(3, std::chrono::hours(24));
  EXPECT_EQ(rule(input), "");
  EXPECT_NE(first_wait(input).find("or a replacement waits"), std::string::npos);
}

TEST(Plan, UnknownListingDoesNotCountAsUnlisted) {
  PlanInput input = cluster(3);
  input.voters[2] = dead_member(3, std::chrono::hours(24), Presence::kUnknown);
  EXPECT_EQ(rule(input), "");
}

TEST(Plan, VoterWithSilentEtcdIsNoSecondDeadVoter) {
  PlanInput input = cluster(5);
  input.voters[3].etcd_silent_for = minutes(11);
  input.voters[3].contested = true;
  input.voters[4] = dead_member(5, minutes(2));
  EXPECT_EQ(rule(input), "");
}

// The gossip port of the voter is closed, but its etcd answers.
TEST(Plan, VoterReachableThroughEtcdIsNotDead) {
  PlanInput input = cluster(3);
  input.voters[1] = dead_member(2, minutes(30), Presence::kUnlisted);
  input.voters[1].etcd_answers = true;
  EXPECT_EQ(rule(input), "");
  input = cluster(3, 4);
  input.voters[1] = dead_member(2, minutes(30));
  input.voters[1].etcd_answers = true;
  input.voters.pop_back();
  input.newcomers = {joining_node()};
  EXPECT_EQ(rule(input), "join");
  input.voters[1].etcd_answers = false;
  EXPECT_NE(rule(input), "join");
}

TEST(Plan, FailedBallotDoesNotBlockOtherEvictions) {
  PlanInput input = cluster(5);
  input.voters[3] = dead_member(4, minutes(2), Presence::kUnlisted);
  input.voters[4] = dead_member(5, minutes(3), Presence::kUnlisted);
  input.voters[4].contested = true;
  ASSERT_EQ(rule(input), "unlisted");
  EXPECT_EQ(plan(input, kRules).change->member, MemberId{4});
  input.voters[3].contested = true;
  EXPECT_EQ(rule(input), "");
}

TEST(Plan, PlannedStopDelaysEvictionUnlessFluxDropsTheNode) {
  PlanInput input = cluster(3);
  input.voters[2] = dead_member(3, minutes(15) - milliseconds(1), Presence::kUnlisted);
  input.voters[2].stopping = true;
  EXPECT_EQ(rule(input), "unlisted");
  input.from_nodes = true;  // DNS hides a stopped node
  EXPECT_EQ(rule(input), "");
  EXPECT_NE(first_wait(input).find("planned stop"), std::string::npos);
  input.voters[2].silent_for = minutes(15);
  EXPECT_EQ(rule(input), "unlisted");
}

TEST(Plan, VoterThatDiedWhileLeavingIsEvictedAfterAMinute) {
  PlanInput input = cluster(3);
  input.voters[2] = dead_member(3, seconds(60) - milliseconds(1));
  input.voters[2].leaving = true;
  input.voters[2].stopping = true;
  EXPECT_EQ(rule(input), "") << "its announcement may be old, so it gets the time of any dead voter";
  input.voters[2].silent_for = seconds(60);
  EXPECT_EQ(rule(input), "consent") << "no replacement has to be ready";
}

TEST(Plan, LeaveNeedsLiveMajorityWithoutThatVoter) {
  PlanInput input = cluster(3);
  input.voters[2].leaving = true;
  EXPECT_EQ(rule(input), "leave");
  input.voters[1] = dead_member(2, seconds(1));
  EXPECT_EQ(rule(input), "");
  PlanInput five = cluster(5);
  five.voters[4].leaving = true;
  five.voters[0] = dead_member(1, seconds(1));
  EXPECT_EQ(rule(five), "leave");
}

TEST(Plan, PauseOrFailedBallotDelaysLeave) {
  PlanInput input = cluster(3);
  input.voters[2].leaving = true;
  input.paused = true;
  EXPECT_EQ(rule(input), "");
  EXPECT_EQ(first_wait(input), "evictions are paused");
  input.paused = false;
  input.voters[2].contested = true;
  EXPECT_EQ(rule(input), "");
}

TEST(Plan, LeavingLearnerIsRemoved) {
  PlanInput input = cluster(3);
  input.learners.push_back(live_member(9));
  input.learners[0].leaving = true;
  EXPECT_EQ(rule(input), "ghost-learner");
}

TEST(Plan, VoterWithSilentEtcdIsEvictedAfterTenMinutes) {
  PlanInput input = cluster(3);
  input.voters[2].etcd_silent_for = minutes(10);
  EXPECT_EQ(rule(input), "consent");
  input.voters[2].etcd_silent_for = minutes(10) - milliseconds(1);
  EXPECT_EQ(rule(input), "");
}

TEST(Plan, PauseStopsAllEvictions) {
  PlanInput input = cluster(3);
  input.voters[2] = dead_member(3, minutes(1), Presence::kUnlisted);
  input.paused = true;
  EXPECT_EQ(rule(input), "");
  EXPECT_NE(first_wait(input).find("paused"), std::string::npos);
  input.voters[2] = live_member(3);
  input.voters[2].etcd_silent_for = minutes(11);
  EXPECT_EQ(rule(input), "") << "consent is an eviction too";
}

TEST(Plan, BudgetLimitsEvictionsWithoutReplacement) {
  PlanInput input = cluster(5, 7);
  input.voters[4] = dead_member(5, minutes(1), Presence::kUnlisted);
  input.unreplaced_evictions = kRules.budget;
  EXPECT_EQ(rule(input), "");
  EXPECT_NE(first_wait(input).find("no replacement yet"), std::string::npos);
  input.unreplaced_evictions = kRules.budget - 1;
  EXPECT_EQ(rule(input), "unlisted");
  input.unreplaced_evictions = kRules.budget;
  input.newcomers = {joining_node()};
  EXPECT_EQ(rule(input), "unlisted") << "a replacement is ready";
}

TEST(Plan, JoiningNodeBecomesLearner) {
  PlanInput input = cluster(2, 3);
  input.newcomers = {joining_node(milliseconds(1))};
  const Plan made = plan(input, kRules);
  ASSERT_TRUE(made.change);
  EXPECT_EQ(made.change->kind, Kind::kAddLearner);
  EXPECT_EQ(made.change->peer_url, "https://n-new:2380");
  EXPECT_EQ(made.change->member, MemberId{});
}

TEST(Plan, JoinNeedsListedNodeWithoutDataAndLiveVoters) {
  PlanInput input = cluster(2, 3);
  input.newcomers = {joining_node()};
  input.newcomers[0].fresh = false;
  EXPECT_EQ(rule(input), "");
  EXPECT_NE(first_wait(input).find("holds other data"), std::string::npos);
  input.newcomers = {joining_node(Duration::zero())};
  EXPECT_EQ(rule(input), "");
  input.newcomers = {joining_node(seconds(9))};
  input.voters[1] = dead_member(2, seconds(1));
  EXPECT_EQ(rule(input), "") << "etcd refuses additions while a voter is down";
}

TEST(Plan, JoinNeedsFreeSlotAndNoOtherLearner) {
  PlanInput full = cluster(3);
  full.newcomers = {joining_node()};
  EXPECT_EQ(rule(full), "");
  PlanInput busy = cluster(2, 3);
  busy.newcomers = {joining_node()};
  busy.learners = {live_member(8)};
  EXPECT_EQ(rule(busy), "");
}

TEST(Plan, PromotionNeedsLiveSyncedLearnerAndFreeSlot) {
  PlanInput input = cluster(2, 3);
  input.learners = {live_member(8)};
  EXPECT_EQ(rule(input), "");
  input.learners[0].in_sync = true;
  ASSERT_EQ(rule(input), "seat-empty");
  EXPECT_EQ(plan(input, kRules).change->kind, Kind::kPromote);
  PlanInput full = cluster(3);
  full.learners = input.learners;
  EXPECT_EQ(rule(full), "");
  input.learners[0].alive = false;
  EXPECT_EQ(rule(input), "") << "a dead learner is not promoted, even if it had caught up";
}

TEST(Plan, DeadLearnerIsRemovedAfter30Seconds) {
  PlanInput input = cluster(2, 3);
  input.learners = {dead_member(8, seconds(30))};
  ASSERT_EQ(rule(input), "ghost-learner");
  EXPECT_EQ(plan(input, kRules).change->member, MemberId{8});
  input.learners[0].silent_for = seconds(30) - milliseconds(1);
  EXPECT_EQ(rule(input), "");
}

TEST(Plan, StuckLearnerIsRemovedAfterTenMinutes) {
  PlanInput input = cluster(2, 3);
  input.learners = {live_member(8)};
  input.learners[0].stuck_for = minutes(10) - milliseconds(1);
  EXPECT_EQ(rule(input), "");
  input.learners[0].stuck_for = minutes(10);
  ASSERT_EQ(rule(input), "ghost-learner");
  EXPECT_EQ(plan(input, kRules).change->member, MemberId{8});
}

TEST(Plan, SingleVoterOfTwoGetsStandbyLearner) {
  PlanInput input = cluster(1, 2);
  input.newcomers = {joining_node(milliseconds(1))};
  EXPECT_EQ(rule(input), "spare");
  input.learners = {live_member(8)};
  input.learners[0].in_sync = true;
  EXPECT_EQ(rule(input), "");
  input.instances = 1;
  input.learners.clear();
  EXPECT_EQ(rule(input), "");
}

TEST(Plan, DeadStandbyLearnerStaysUntilItsSlotIsNeeded) {
  PlanInput input = cluster(1, 2);
  input.learners = {dead_member(8, minutes(15) - milliseconds(1))};
  EXPECT_EQ(rule(input), "");
  input.learners[0].silent_for = minutes(15);
  EXPECT_EQ(rule(input), "ghost-learner");
  input.learners[0].silent_for = seconds(30);
  EXPECT_EQ(rule(input), "");
  input.newcomers = {joining_node(milliseconds(1))};
  EXPECT_EQ(rule(input), "ghost-learner") << "a joining node waits for the slot";
  input.newcomers.clear();
  input.learners[0].presence = Presence::kUnlisted;
  EXPECT_EQ(rule(input), "ghost-learner") << "it will not come back";
}

TEST(Plan, EvictionComesBeforePromotion) {
  PlanInput input = cluster(3, 5);
  input.voters[2] = dead_member(3, minutes(1), Presence::kUnlisted);
  input.learners = {live_member(8)};
  input.learners[0].in_sync = true;
  EXPECT_EQ(rule(input), "unlisted");
}

TEST(WantedVoters, AreOddAndNeverMoreThanInstances) {
  const std::vector<std::vector<std::uint32_t>> table{{5, 0, 5}, {5, 1, 1}, {5, 2, 1}, {5, 3, 3}, {5, 4, 3},
                                                      {5, 5, 5}, {5, 9, 5}, {3, 9, 3}, {4, 9, 3}, {1, 7, 1}};
  for (const auto& row : table) EXPECT_EQ(wanted_voters(row[0], row[1]), row[2]) << row[0] << " of " << row[1];
}

TEST(Tolerance, EvictionRaisesItIfEnoughVotersAreDead) {
  struct Row {
    std::size_t voters, dead;
    bool raises;
  };
  for (const Row& row : {Row{3, 0, false}, Row{3, 1, false}, Row{5, 1, false}, Row{5, 2, true}, Row{4, 1, true}, Row{7, 2, true},
                         Row{7, 3, true}, Row{6, 1, true}, Row{2, 1, true}, Row{3, 3, false}}) {
    EXPECT_EQ(eviction_raises_tolerance(row.voters, row.dead), row.raises) << row.dead << " dead of " << row.voters;
  }
}

TEST(Tolerance, IsNumberOfFurtherFailures) {
  EXPECT_EQ(failures_survivable(3, 3), 1);
  EXPECT_EQ(failures_survivable(3, 2), 0);
  EXPECT_EQ(failures_survivable(3, 1), -1);
  EXPECT_EQ(failures_survivable(5, 5), 2);
}

}  // namespace
}  // namespace fluxpg::supervisor
