#include "supervisor/core/etcd/membership/seats.hpp"

#include <algorithm>

#include "supervisor/core/interface/quorum.hpp"

namespace fluxpg::supervisor {

namespace {

std::size_t candidates_for_seats(const PlanInput& input) {
  const auto learners = std::ranges::count_if(input.learners, &MemberFacts::alive);
  return static_cast<std::size_t>(learners + std::ranges::count_if(input.newcomers, may_join));
}

// Only such a node takes the seat of a voter that still works.
bool can_succeed(Standing standing, bool has_database) {
  return standing == Standing::kEligible && has_database;
}

// An empty seat needs no database.
bool successor_waits(const PlanInput& input, bool has_empty_seat) {
  const auto learner_can = [&](const MemberFacts& each) {
    return each.alive && can_succeed(each.standing, each.has_database || has_empty_seat);
  };
  const auto newcomer_can = [&](const NewcomerFacts& each) {
    return may_join(each) && can_succeed(each.standing, each.has_database || has_empty_seat);
  };
  return std::ranges::any_of(input.learners, learner_can) ||
         std::ranges::any_of(input.newcomers, newcomer_can);
}

// Surplus voters go in the order in which Flux removes them. Otherwise the next removal could take
// one of the last two voters. The remover may never have seen the rows of old nodes, so it follows
// the voter that consents.
auto dispensability(const MemberFacts& voter) {
  const bool goes_by_age = voter.standing == Standing::kSurplus;
  const WallPoint since = goes_by_age ? voter.running_since : WallPoint{};
  return std::tuple(voter.alive, voter.standing, voter.steps_down, since, !voter.is_primary,
                    voter.member);
}

// nullopt: the voter keeps its seat.
std::optional<cause::StepsDown::Why> reason_to_step_down(const MemberFacts& voter,
                                                         const PlanInput& input,
                                                         const MembershipSettings& rules) {
  using Why = cause::StepsDown::Why;
  const std::size_t voters = input.voters.size();
  // Only an operator who has given the number of nodes knows which ones will stay, and uses
  // `leave`.
  const bool operator_decides = input.from_nodes || rules.expected_nodes != 0;
  if (voter.standing == Standing::kEligible && operator_decides)
    return std::nullopt;
  if (voters > seats(input, rules))
    return Why::kTooManyVoters;
  const bool has_better = std::ranges::any_of(
      input.voters, [&](const MemberFacts& other) { return other.standing < voter.standing; });
  if (!has_better)
    return std::nullopt;
  // etcd adds no member while it cannot reach a voter, so here the seat is freed first.
  if (voter.standing == Standing::kUnreachable &&
      successor_waits(input, voters < seats(input, rules)))
    return Why::kSuccessorWaits;
  // Two voters stop when either is lost, and this one is about to be.
  if (voters == 2 && candidates_for_seats(input) == 0)
    return Why::kWorseOfTwo;
  return std::nullopt;
}

// A step-down is never urgent. So it waits until all voters are there, and the rest can do without
// this one.
std::optional<Wait> obstacle_to_step_down(const MemberFacts& voter, const PlanInput& input) {
  if (input.paused)
    return wait_for::EndOfPause{};
  if (voter.is_primary)
    return wait_for::AnotherPrimary{};
  for (const MemberFacts& other : input.voters) {
    if (&other == &voter)
      continue;
    const bool stays = other.alive && !other.stopping && !other.leaving;
    if (!stays)
      return wait_for::OtherVoter{other.name};
    const bool is_last = input.voters.size() == 2;
    if (is_last && !other.has_database)
      return wait_for::DatabaseOn{other.name};
  }
  return std::nullopt;
}

}  // namespace

std::size_t seats(const PlanInput& input, const MembershipSettings& rules) {
  return input.instances == 0 ? input.voters.size()
                              : wanted_voters(rules.target_voters, input.instances);
}

SeatCount seat_count(const PlanInput& input, const MembershipSettings& rules) {
  return {input.voters.size(), seats(input, rules)};
}

bool may_join(const NewcomerFacts& newcomer) {
  return newcomer.fresh && newcomer.listed_for > Duration::zero();
}

bool has_seat_for(Standing standing, bool has_database, const PlanInput& input,
                  const MembershipSettings& rules) {
  const std::size_t voters = input.voters.size();
  const std::size_t wanted = seats(input, rules);
  // Two voters survive no failure, so an unreachable third one is better than none. But etcd adds
  // no member beside it, so it gets only the last seat.
  if (standing >= Standing::kUnreachable) {
    return standing == Standing::kUnreachable && voters + 1 == wanted &&
           std::ranges::none_of(input.newcomers, may_join);
  }
  // A surplus node is better than an empty seat. But as the second of two voters, it would take the
  // majority with it.
  if (voters < wanted)
    return standing == Standing::kEligible || voters > 1 || candidates_for_seats(input) > 1;
  // The successor of a surplus voter gets its vote first, so that the cluster survives a failure in
  // between. So does that of the only voter, whose seat cannot be freed first.
  const bool has_surplus_voter =
      std::ranges::count(input.voters, Standing::kSurplus, &MemberFacts::standing) > 0;
  const bool only_voter_is_unreachable =
      voters == 1 && input.voters.front().standing == Standing::kUnreachable;
  const bool is_full = input.instances != 0 && voters == wanted;
  return is_full && (has_surplus_voter || only_voter_is_unreachable) && !input.paused &&
         can_succeed(standing, has_database);
}

std::optional<DueStepDown> due_step_down(const PlanInput& input, const MembershipSettings& rules) {
  if (input.voters.size() < 2)
    return std::nullopt;
  const MemberFacts& voter = *std::ranges::max_element(input.voters, {}, dispensability);
  const auto why = reason_to_step_down(voter, input, rules);
  if (!why)
    return std::nullopt;
  return DueStepDown{&voter,
                     {*why, voter.standing, seat_count(input, rules)},
                     obstacle_to_step_down(voter, input)};
}

}  // namespace fluxpg::supervisor
