#include "supervisor/core/etcd/membership/joining.hpp"

#include <algorithm>

#include "base/search.hpp"
#include "supervisor/core/etcd/membership/seats.hpp"
#include "supervisor/core/interface/quorum.hpp"

namespace fluxpg::supervisor {

namespace {

// A silent learner harms only those that need its slot. If none does, a listed one may return.
Duration patience_with(const MemberFacts& learner, const PlanInput& input,
                       const MembershipSettings& rules) {
  const bool slot_is_needed =
      input.voters.size() < seats(input, rules) || std::ranges::any_of(input.newcomers, may_join);
  const bool may_return = learner.presence == discovery::Presence::kListed;
  return may_return && !slot_is_needed ? rules.listed_grace : rules.ghost_after;
}

bool blocks_better_node(const MemberFacts& learner, const PlanInput& input) {
  return std::ranges::any_of(input.newcomers, [&learner](const NewcomerFacts& newcomer) {
    return may_join(newcomer) && newcomer.standing < learner.standing;
  });
}

// A learner loses the slot if it will not become a good voter.
std::optional<Cause> cause_to_remove(const MemberFacts& learner, const PlanInput& input,
                                     const MembershipSettings& rules) {
  if (!learner.alive) {
    if (learner.silent_for < patience_with(learner, input, rules))
      return std::nullopt;
    return cause::LearnerIsSilent{learner.silent_for};
  }
  if (learner.leaving)
    return cause::LearnerLeaves{};
  if (learner.stuck_for >= rules.learner_patience)
    return cause::LearnerIsStuck{learner.stuck_for};
  if (blocks_better_node(learner, input))
    return cause::BetterNodeWaits{learner.standing};
  return std::nullopt;
}

Wait lack_of_seat(const MemberFacts& learner, const PlanInput& input, const SeatCount& count) {
  if (input.instances == 0)
    return wait_for::NumberOfNodes{input.from_nodes};
  if (count.voters < count.seats)
    return wait_for::BetterStanding{learner.standing};
  return wait_for::EmptySeat{count.seats};
}

// A new voter can raise the majority. So it must be there, and have all of etcd's log.
std::optional<WaitingChange> hold_on_promotion(const MemberFacts& learner, const PlanInput& input,
                                               const MembershipSettings& rules) {
  using Of = WaitingChange::Of;
  if (!learner.alive) {
    const wait_for::SilenceOfLearner silence{learner.silent_for,
                                             patience_with(learner, input, rules)};
    return WaitingChange{Of::kLearner, learner.name, silence};
  }
  if (!has_seat_for(learner.standing, learner.has_database, input, rules))
    return WaitingChange{Of::kLearner, learner.name,
                         lack_of_seat(learner, input, seat_count(input, rules))};
  if (!learner.in_sync)
    return WaitingChange{Of::kPromotion, learner.name, wait_for::CatchingUp{learner.stuck_for}};
  return std::nullopt;
}

// A node would have to give up the data of another cluster, and Flux soon deletes an unlisted one.
std::optional<Wait> hold_on_join(const NewcomerFacts& newcomer, const PlanInput& input) {
  if (!newcomer.fresh)
    return wait_for::EmptyDisk{};
  if (newcomer.listed_for == Duration::zero())
    return wait_for::Listing{};
  if (const MemberFacts* dead = find_where(input.voters, is_dead))
    return wait_for::NoDeadVoter{dead->name};
  return std::nullopt;
}

WaitingChange waiting_join(const NewcomerFacts& newcomer, Wait wait) {
  return {WaitingChange::Of::kJoin, newcomer.name, std::move(wait), std::nullopt,
          newcomer.alive_for,       newcomer.node};
}

DueChange addition(const NewcomerFacts& newcomer, Cause cause) {
  return {record::Kind::kAddLearner, MemberId{},      newcomer.node, newcomer.name,
          newcomer.peer_url,         std::move(cause)};
}

}  // namespace

std::optional<DueChange> plan_learner(const PlanInput& input, const MembershipSettings& rules,
                                      std::vector<WaitingChange>& waiting) {
  for (const MemberFacts& learner : input.learners) {
    if (const std::optional<Cause> cause = cause_to_remove(learner, input, rules))
      return change_of(learner, record::Kind::kRemove, *cause);
    const std::optional<WaitingChange> hold = hold_on_promotion(learner, input, rules);
    if (!hold)
      return change_of(learner, record::Kind::kPromote,
                       cause::HasCaughtUp{seat_count(input, rules)});
    waiting.push_back(*hold);
  }
  return std::nullopt;
}

std::optional<DueChange> plan_join(const PlanInput& input, const MembershipSettings& rules,
                                   std::vector<WaitingChange>& waiting) {
  if (input.instances == 0) {
    for (const NewcomerFacts& newcomer : input.newcomers)
      waiting.push_back(waiting_join(newcomer, wait_for::NumberOfNodes{input.from_nodes}));
  }
  if (!input.learners.empty())
    return std::nullopt;
  for (const NewcomerFacts& newcomer : input.newcomers) {
    const bool has_seat = has_seat_for(newcomer.standing, newcomer.has_database, input, rules);
    if (!has_seat && !wants_standby_learner(input.voters.size(), input.instances))
      continue;
    if (const std::optional<Wait> hold = hold_on_join(newcomer, input)) {
      waiting.push_back(waiting_join(newcomer, *hold));
      continue;
    }
    if (has_seat)
      return addition(newcomer, cause::Joins{seat_count(input, rules)});
    return addition(newcomer, cause::KeepsSecondCopy{});
  }
  for (const NewcomerFacts& newcomer : input.unreachable) {
    if (has_seat_for(newcomer.standing, newcomer.has_database, input, rules) &&
        !hold_on_join(newcomer, input))
      return addition(newcomer, cause::Joins{seat_count(input, rules)});
  }
  return std::nullopt;
}

}  // namespace fluxpg::supervisor
