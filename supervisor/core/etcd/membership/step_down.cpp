#include "supervisor/core/etcd/membership/step_down.hpp"

#include <algorithm>

#include "supervisor/core/etcd/membership/planner_input.hpp"
#include "supervisor/core/etcd/membership/seats.hpp"
#include "supervisor/core/interface/quorum.hpp"
#include "supervisor/core/report/membership.hpp"

namespace fluxpg::supervisor {

namespace {

// An eligible voter may be the first to learn that there are fewer instances. The surplus ones know
// it a poll later, and must go first.
constexpr Duration kSurplusIsKnownWithin = minutes(2);
constexpr Duration kLeadershipMovesWithin = seconds(3);

}  // namespace

void StepDown::tick(const Now& now, const Observation& observed, const Reconciler& members,
                    bool must_hand_over, Effects& out) {
  const EtcdView& view = observed.view;
  const bool consented = std::exchange(consents_, false);
  const bool votes = observed.votes(observed.self());
  const std::size_t wanted = wanted_voters(observed.config.rules.target_voters, observed.instances);
  too_many_.set(votes && view.electorate().voters.size() > wanted, now.boot);
  const bool is_one_too_many = too_many_.length(now.boot) >= kSurplusIsKnownWithin &&
                               (consented || observed.instances_are_sure);
  const bool has_cause = must_hand_over || is_one_too_many;
  if (!votes || !has_cause || observed.state.leave || observed.config.shadow)
    return;

  const PlanInput input = gather(now, observed, members.learner(), members.collector());
  const auto due = due_step_down(input, observed.config.rules);
  if (!due || due->voter->node != observed.self() || due->obstacle)
    return;

  // The removal of etcd's leader would stop all writes to etcd for an election.
  const bool leads = view.own_answers(now) && view.own()->leader == due->voter->member;
  consents_ = !leads;
  if (consents_ && !consented)
    out.info("this node consents to the loss of its vote: " + report::words(due->cause));
  if (!leads || now.boot < next_transfer_)
    return;
  next_transfer_ = now.boot + kLeadershipMovesWithin;
  const auto rank = [&due](const MemberFacts& voter) {
    return std::tuple(&voter == due->voter, voter.standing, !voter.is_primary);
  };
  out.ask_own(ViewChange{},
              etcd::TransferLeadership{std::ranges::min_element(input.voters, {}, rank)->member},
              kLeadershipMovesWithin);
}

}  // namespace fluxpg::supervisor
