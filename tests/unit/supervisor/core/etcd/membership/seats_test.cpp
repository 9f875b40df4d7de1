#include "supervisor/core/etcd/membership/seats.hpp"

#include <gtest/gtest.h>

#include "supervisor/core/etcd/membership/planner.hpp"

namespace fluxpg::supervisor {
namespace {

// The voters are called "1", "2" and so on.
PlanInput seated(std::uint32_t instances, const std::vector<Standing>& standings) {
  PlanInput input;
  input.instances = instances;
  for (const Standing standing : standings) {
    MemberFacts& voter = input.voters.emplace_back();
    voter.member = MemberId{input.voters.size()};
    voter.name = std::to_string(input.voters.size());
    voter.alive = true;
    voter.has_database = true;
    voter.standing = standing;
  }
  return input;
}

std::string who_steps_down(const PlanInput& input) {
  const auto due = due_step_down(input, {});
  return due && !due->obstacle ? due->voter->name : "nobody";
}

constexpr Standing kGood = Standing::kEligible;
constexpr Standing kExtra = Standing::kSurplus;

TEST(Seats, WorstVoterStepsDownIfThereAreTooMany) {
  EXPECT_EQ(who_steps_down(seated(3, {kGood, kExtra, kGood})), "nobody");
  EXPECT_EQ(who_steps_down(seated(2, {kGood, kExtra, kGood})), "2");
  EXPECT_EQ(who_steps_down(seated(2, {kGood, kGood})), "2");
  EXPECT_EQ(who_steps_down(seated(1, {kExtra})), "nobody");
  EXPECT_EQ(who_steps_down(seated(0, {kGood, kGood, kGood})), "nobody");
}

TEST(Seats, SurplusNodeIsNeverOneOfTwoVoters) {
  EXPECT_EQ(who_steps_down(seated(3, {kExtra, kGood})), "1");
  EXPECT_FALSE(has_seat_for(kExtra, true, seated(3, {kGood}), {}));
  EXPECT_TRUE(has_seat_for(kExtra, true, seated(3, {kGood, kGood}), {}));
}

TEST(Seats, NewestSurplusVoterGoesFirst) {
  PlanInput input = seated(1, {kGood, kExtra, kExtra});
  input.voters[1].running_since += seconds(1);
  EXPECT_EQ(who_steps_down(input), "2");
  input.voters[1].is_primary = true;
  EXPECT_EQ(who_steps_down(input), "nobody");
}

TEST(Seats, OperatorsNumberRemovesNoVoter) {
  MembershipSettings rules;
  rules.expected_nodes = 1;
  EXPECT_FALSE(due_step_down(seated(1, {kGood, kGood, kGood}), rules));
}

TEST(Seats, RemovalNeedsConsent) {
  PlanInput input = seated(1, {kGood, kExtra});
  EXPECT_FALSE(plan(input, {}).change);
  input.voters[1].steps_down = true;
  EXPECT_EQ(rule_of(plan(input, {}).change.value().cause), record::Rule::kStepDown);
}

TEST(Seats, OneOfTwoVotersMayLeave) {
  PlanInput input = seated(3, {kGood, kGood});
  input.voters[1].leaving = true;
  EXPECT_EQ(rule_of(plan(input, {}).change.value().cause), record::Rule::kLeave);
}

TEST(Seats, SuccessorNeedsTheDatabase) {
  EXPECT_TRUE(has_seat_for(kGood, true, seated(1, {kExtra}), {}));
  EXPECT_FALSE(has_seat_for(kGood, false, seated(1, {kExtra}), {}));
  PlanInput input = seated(1, {kGood, kExtra});
  input.voters[0].has_database = false;
  EXPECT_EQ(who_steps_down(input), "nobody");
}

TEST(Seats, NobodyStepsDownBesideADeadVoter) {
  PlanInput input = seated(3, {kGood, kGood, kGood, kExtra, kExtra});
  input.voters[0].alive = false;
  EXPECT_EQ(who_steps_down(input), "nobody");
}

TEST(Seats, UnreachableNodeGetsOnlyTheLastSeat) {
  EXPECT_TRUE(has_seat_for(Standing::kUnreachable, true, seated(3, {kGood, kGood}), {}));
  EXPECT_FALSE(has_seat_for(Standing::kUnreachable, true, seated(3, {kGood}), {}));
  EXPECT_FALSE(has_seat_for(Standing::kTwin, true, seated(3, {kGood, kGood}), {}));
}

TEST(Seats, PrimaryHandsOverFirst) {
  PlanInput input = seated(1, {kGood, kExtra});
  input.voters[1].is_primary = true;
  EXPECT_EQ(who_steps_down(input), "nobody");
}

}  // namespace
}  // namespace fluxpg::supervisor
