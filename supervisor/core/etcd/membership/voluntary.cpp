#include "supervisor/core/etcd/membership/voluntary.hpp"

#include <algorithm>

#include "supervisor/core/etcd/membership/seats.hpp"

namespace fluxpg::supervisor {

namespace {

// No ballot is opened that too few voters live to sign.
std::optional<Wait> hold_on_leave(const MemberFacts& voter, const PlanInput& input) {
  CHECK(voter.alive);
  const auto others = std::ranges::count_if(input.voters, &MemberFacts::alive) - 1;
  const wait_for::Cosigners cosigners{verdict::cosigners_needed(input.voters.size()),
                                      static_cast<std::size_t>(others)};
  if (cosigners.living < cosigners.needed)
    return cosigners;
  if (voter.contested)
    return wait_for::AnotherBallot{};
  if (input.paused)
    return wait_for::EndOfPause{};
  return std::nullopt;
}

// The voter consents only when it finds no obstacle either, so the obstacle is named first.
std::optional<Wait> hold_on_step_down(const DueStepDown& due) {
  if (due.obstacle)
    return due.obstacle;
  if (!due.voter->steps_down)
    return wait_for::Consent{};
  if (due.voter->contested)
    return wait_for::AnotherBallot{};
  return std::nullopt;
}

}  // namespace

std::optional<DueChange> plan_leave(const PlanInput& input, std::vector<WaitingChange>& waiting) {
  for (const MemberFacts& voter : input.voters) {
    if (!voter.alive || !voter.leaving)
      continue;
    const std::optional<Wait> hold = hold_on_leave(voter, input);
    if (!hold)
      return change_of(voter, record::Kind::kRemove, cause::Leaves{});
    waiting.push_back({WaitingChange::Of::kLeave, voter.name, *hold});
  }
  return std::nullopt;
}

std::optional<DueChange> plan_step_down(const PlanInput& input, const MembershipSettings& rules,
                                        std::vector<WaitingChange>& waiting) {
  const std::optional<DueStepDown> due = due_step_down(input, rules);
  if (!due)
    return std::nullopt;
  const std::optional<Wait> hold = hold_on_step_down(*due);
  if (!hold)
    return change_of(*due->voter, record::Kind::kRemove, due->cause);
  waiting.push_back({WaitingChange::Of::kStepDown, due->voter->name, *hold, due->cause});
  return std::nullopt;
}

}  // namespace fluxpg::supervisor
