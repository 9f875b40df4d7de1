#include "supervisor/core/etcd/membership/evictions.hpp"

#include <algorithm>

#include "base/check.hpp"
#include "supervisor/core/etcd/membership/seats.hpp"
#include "supervisor/core/interface/quorum.hpp"

namespace fluxpg::supervisor {

using discovery::Presence;

namespace {

// Flux keeps the row of an app that restarts, so a dropped row ends a planned stop. NODES tells
// nothing, because DNS may hide a stopped node. There the sign is a machine that an operator has
// started since.
bool has_stopped_for_good(const MemberFacts& voter, const PlanInput& input) {
  if (!input.from_nodes)
    return voter.presence == Presence::kUnlisted;
  return std::ranges::any_of(input.newcomers, [&voter](const NewcomerFacts& newcomer) {
    return newcomer.fresh && newcomer.alive_for < voter.silent_for;
  });
}

bool is_expected_back(const MemberFacts& voter, const PlanInput& input) {
  return voter.stopping && !voter.leaving && !has_stopped_for_good(voter, input);
}

// Flux can start an instance too many, and remove it minutes later. So a newcomer has to stay for a
// while before it counts. An operator starts no machine by mistake, and waits for it.
bool replacement_waits(const PlanInput& input, const MembershipSettings& rules) {
  const Duration needed = input.from_nodes ? std::min(rules.replacement_wait, rules.dead_for_listed)
                                           : rules.replacement_wait;
  return std::ranges::any_of(input.newcomers, [needed](const NewcomerFacts& newcomer) {
    return may_join(newcomer) && std::min(newcomer.alive_for, newcomer.listed_for) >= needed;
  });
}

// Flux deletes the volumes of what it no longer lists, so this voter will not return. The short
// wait covers a list that is wrong while the node restarts. Many voters can afford a longer one.
Ruling rule_on_unlisted(const Silence& silence, const PlanInput& input,
                        const MembershipSettings& rules) {
  const bool are_many = input.voters.size() > kManyVoters;
  const Duration needed = are_many ? rules.dead_for_unlisted_of_many : rules.dead_for_unlisted;
  if (silence.length < needed)
    return wait_for::SilenceOfUnlisted{silence, needed};
  return cause::Unlisted{silence};
}

// This voter may return with its data. So it is evicted early only if that gains something.
Ruling rule_on_listed_or_unknown(const MemberFacts& voter, const Silence& silence,
                                 const PlanInput& input, const MembershipSettings& rules) {
  const std::size_t voters = input.voters.size();
  if (silence.length < rules.dead_for_listed)
    return wait_for::SilenceOfListed{silence, rules.dead_for_listed};
  if (voter.leaving)
    return cause::DiedWhileLeaving{silence};
  // etcd adds no member while a voter is down.
  if (replacement_waits(input, rules))
    return cause::ReplacementWaits{silence};
  // The majority gets smaller. A silent etcd beside a live daemon does not count as dead here,
  // because the cause may be a bad link of this node.
  const auto dead = static_cast<std::size_t>(std::ranges::count_if(input.voters, is_dead));
  if (eviction_raises_tolerance(voters, dead))
    return cause::RaisesTolerance{silence};
  // Flux is about to remove live voters, and none can step down beside a dead one.
  if (voters > seats(input, rules) && !input.from_nodes)
    return cause::ClusterShrinks{silence};
  // Two voters survive no failure, just like three with a dead one. But the dead one may return.
  if (voters <= 3)
    return wait_for::UnlistingOrReplacement{silence};
  if (silence.length < rules.listed_grace)
    return wait_for::EndOfGrace{silence, rules.listed_grace};
  return cause::GraceIsOver{silence};
}

Ruling rule_on_silent(const MemberFacts& voter, const PlanInput& input,
                      const MembershipSettings& rules) {
  if (voter.alive)
    return cause::EtcdIsSilent{voter.etcd_silent_for};
  CHECK(is_dead(voter));
  const Silence silence{voter.silent_for, voter.presence_text};
  if (is_expected_back(voter, input) && silence.length < rules.listed_grace)
    return wait_for::EndOfPlannedStop{silence, rules.listed_grace, !input.from_nodes};
  if (voter.presence == Presence::kUnlisted)
    return rule_on_unlisted(silence, input, rules);
  return rule_on_listed_or_unknown(voter, silence, input, rules);
}

// The dead voters, the longest silent first. Then those whose daemon has long failed to start etcd.
std::vector<const MemberFacts*> silent_voters(const PlanInput& input,
                                              const MembershipSettings& rules) {
  std::vector<const MemberFacts*> silent;
  for (const MemberFacts& voter : input.voters) {
    const bool has_lost_etcd = voter.alive && voter.etcd_silent_for >= rules.silent_etcd_wait;
    if (is_dead(voter) || has_lost_etcd)
      silent.push_back(&voter);
  }
  std::ranges::stable_sort(silent, std::greater(), &MemberFacts::silent_for);
  return silent;
}

// Once the cluster has as many voters as it should have nodes, nothing needs to be replaced.
std::uint32_t used_budget(const PlanInput& input) {
  if (input.instances == 0)
    return input.unreplaced_evictions;
  const auto voters = static_cast<std::uint32_t>(input.voters.size());
  const std::uint32_t missing = input.instances - std::min(input.instances, voters);
  return std::min(input.unreplaced_evictions, missing);
}

// If the evidence is wrong for all voters, evictions would shrink the cluster one by one. The
// budget stops that after a few. An eviction that makes room for a replacement shrinks nothing.
bool exceeds_budget(const Cause& cause, const PlanInput& input, const MembershipSettings& rules) {
  // Flux has given an unlisted voter up, so any newcomer is its replacement.
  const bool is_unlisted = rule_of(cause) == record::Rule::kUnlisted;
  const bool is_replaced = replacement_waits(input, rules) ||
                           (is_unlisted && std::ranges::any_of(input.newcomers, may_join));
  return used_budget(input) >= rules.budget && !is_replaced;
}

std::optional<Wait> hold_on_eviction(const MemberFacts& voter, const Cause& cause,
                                     const PlanInput& input, const MembershipSettings& rules) {
  if (voter.contested)
    return wait_for::AnotherBallot{};
  if (input.paused)
    return wait_for::EndOfPause{};
  if (exceeds_budget(cause, input, rules))
    return wait_for::Budget{used_budget(input), rules.budget};
  return std::nullopt;
}

}  // namespace

std::optional<DueChange> plan_eviction(const PlanInput& input, const MembershipSettings& rules,
                                       std::vector<WaitingChange>& waiting) {
  for (const MemberFacts* voter : silent_voters(input, rules)) {
    const Duration waited = voter->alive ? voter->etcd_silent_for : voter->silent_for;
    const Ruling ruling = rule_on_silent(*voter, input, rules);
    if (const Wait* wait = std::get_if<Wait>(&ruling)) {
      waiting.push_back({WaitingChange::Of::kEviction, voter->name, *wait, std::nullopt, waited});
      continue;
    }
    const auto& cause = std::get<Cause>(ruling);
    const std::optional<Wait> hold = hold_on_eviction(*voter, cause, input, rules);
    if (!hold)
      return change_of(*voter, record::Kind::kRemove, cause);
    waiting.push_back({WaitingChange::Of::kEviction, voter->name, *hold, cause, waited});
  }
  return std::nullopt;
}

}  // namespace fluxpg::supervisor
