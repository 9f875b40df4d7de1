#include "supervisor/core/etcd/membership/planner.hpp"

#include <algorithm>

#include "base/search.hpp"
#include "supervisor/core/etcd/membership/seats.hpp"
#include "supervisor/core/interface/quorum.hpp"

namespace fluxpg::supervisor {

using discovery::Presence;
using record::Change;
using record::Kind;
using record::Rule;

namespace {

std::string unknown_size(const PlanInput& input) {
  return input.from_nodes
             ? "the number of nodes to be known: NODES has not resolved since this daemon started"
             : "the number of instances to be known: the Flux API has not told it since this "
               "daemon started";
}

// True if the voter's planned stop was no restart. Flux keeps the row of an app that restarts.
// NODES tells nothing, because DNS may hide a stopped node, so there the sign is a machine that an
// operator has started since.
bool has_stopped_for_good(const MemberFacts& voter, const PlanInput& input) {
  if (!input.from_nodes)
    return voter.presence == Presence::kUnlisted;
  return std::ranges::any_of(input.newcomers, [&voter](const NewcomerFacts& n) {
    return n.fresh && n.alive_for < voter.silent_for;
  });
}

bool replacement_waits(const PlanInput& input, const MembershipSettings& rules) {
  const Duration proof = input.from_nodes ? std::min(rules.replacement_wait, rules.dead_for_listed)
                                          : rules.replacement_wait;
  return std::ranges::any_of(input.newcomers, [proof](const NewcomerFacts& n) {
    const Duration wait = proof;
    return n.fresh && n.alive_for >= wait && n.listed_for >= wait &&
           n.listed_for > Duration::zero();
  });
}

struct Ruling {
  Rule rule = Rule::kNone;  // kNone: not yet
  std::string reason;       // why, or what it waits for
};

// The rule by which one dead voter may be removed, or what it waits for. A ballot confirms
// afterwards that the voter is dead.
Ruling ruling(const MemberFacts& voter, const PlanInput& input, const MembershipSettings& rules,
              std::size_t dead_voters) {
  const std::string dead = "dead for " + whole_seconds(voter.silent_for);
  if (voter.stopping && !voter.leaving && voter.silent_for < rules.listed_grace &&
      !has_stopped_for_good(voter, input)) {
    const std::string sooner =
        input.from_nodes ? "" : ", unless Flux drops it (" + voter.presence_text + ")";
    return {Rule::kNone, dead + ", announced a planned stop: waited for " +
                             whole_seconds(rules.listed_grace) + sooner};
  }
  if (voter.presence == Presence::kUnlisted) {
    const Duration wait = input.voters.size() > kManyVoters ? rules.dead_for_unlisted_of_many
                                                            : rules.dead_for_unlisted;
    if (voter.silent_for >= wait)
      return {Rule::kUnlisted, dead + " and " + voter.presence_text};
    return {Rule::kNone, dead + " and unlisted: evicted after " + whole_seconds(wait)};
  }
  if (voter.silent_for < rules.dead_for_listed) {
    return {Rule::kNone, dead + ", " + voter.presence_text + ": not before " +
                             whole_seconds(rules.dead_for_listed)};
  }
  if (voter.leaving)
    return {Rule::kConsent, dead + ", and it had announced that it leaves for good"};
  if (replacement_waits(input, rules))
    return {Rule::kListedReplacement,
            dead + ", and a replacement waits that etcd refuses because of it"};
  if (eviction_raises_tolerance(input.voters.size(), dead_voters)) {
    return {Rule::kTolerance, dead + ", and without the dead the cluster survives more failures"};
  }
  if (input.voters.size() > seats(input, rules) && !input.from_nodes) {
    return {Rule::kTolerance,
            dead + ", and the cluster has to shrink before Flux removes more nodes"};
  }
  if (input.voters.size() > 3) {
    if (voter.silent_for >= rules.listed_grace)
      return {Rule::kListedGrace, dead + ", " + voter.presence_text};
    return {Rule::kNone, dead + ", " + voter.presence_text + ": evicted after " +
                             whole_seconds(rules.listed_grace)};
  }
  return {Rule::kNone, dead + ", " + voter.presence_text +
                           ": it is evicted when it is unlisted or a replacement waits"};
}

Change change_of(const MemberFacts& member, Kind kind, Rule rule, std::string reason) {
  return {kind, member.member, member.node, member.name, member.peer_url, rule, std::move(reason)};
}
Change removal(const MemberFacts& member, Rule rule, std::string reason) {
  return change_of(member, Kind::kRemove, rule, std::move(reason));
}

// A voter whose etcd answers is alive, even if gossip does not reach it. Other voters would veto
// its removal.
bool is_dead(const MemberFacts& voter) {
  return !voter.alive && !voter.etcd_answers;
}

// True if the voter is dead, or if its daemon lives but its etcd has been silent for too long.
bool gone(const MemberFacts& voter, const MembershipSettings& rules) {
  if (!voter.alive)
    return is_dead(voter);
  return voter.etcd_silent_for >= rules.silent_etcd_consent;
}

// The evictions that use up the budget. Once enough voters are left for the app's specification,
// nothing needs to be replaced.
std::uint32_t used_budget(const PlanInput& input) {
  if (input.instances == 0)
    return input.unreplaced_evictions;
  const auto voters = static_cast<std::uint32_t>(input.voters.size());
  return std::min(input.unreplaced_evictions, input.instances - std::min(input.instances, voters));
}

std::optional<Change> plan_eviction(const PlanInput& input, const MembershipSettings& rules,
                                    Plan& out) {
  std::vector<const MemberFacts*> silent;
  // Without those whose daemon lives: the cause may be a bad link of this node.
  std::size_t dead = 0;
  for (const MemberFacts& voter : input.voters) {
    if (gone(voter, rules))
      silent.push_back(&voter);
    if (is_dead(voter))
      ++dead;
  }
  std::ranges::stable_sort(silent, [](const MemberFacts* a, const MemberFacts* b) {
    return a->silent_for > b->silent_for;
  });
  for (const MemberFacts* voter : silent) {
    const auto wait = [&](std::string why) {
      const Duration waited = voter->alive ? voter->etcd_silent_for : voter->silent_for;
      out.waiting.push_back(
          wait_about(voter->name, "eviction of " + voter->name, std::move(why), waited));
    };
    Ruling verdict =
        voter->alive
            ? Ruling{Rule::kConsent, "its daemon has not been able to vouch for its etcd for " +
                                         whole_seconds(voter->etcd_silent_for)}
            : ruling(*voter, input, rules, dead);
    // Flux has given an unlisted voter up, so any newcomer is its replacement.
    const bool is_replaced =
        replacement_waits(input, rules) ||
        (verdict.rule == Rule::kUnlisted && std::ranges::any_of(input.newcomers, may_join));
    if (verdict.rule == Rule::kNone) {
      wait(verdict.reason);
    } else if (voter->contested) {  // other changes are not blocked by it
      wait("another ballot: the last one did not agree (" + verdict.reason + ")");
    } else if (input.paused) {
      wait("evictions are paused (" + verdict.reason + ")");
    } else if (used_budget(input) >= rules.budget && !is_replaced) {
      wait("a new voter: " + std::to_string(used_budget(input)) +
           " removed voters have no replacement yet, and no more than " +
           std::to_string(rules.budget) + " may");
    } else {
      return removal(*voter, verdict.rule, verdict.reason);
    }
  }
  return std::nullopt;
}

// Removes a live voter that leaves. It signs its consent, and enough of the others must live to
// sign, too.
std::optional<Change> plan_leave(const PlanInput& input, Plan& out) {
  const std::size_t needed = verdict::cosigners_needed(input.voters.size());
  for (const MemberFacts& voter : input.voters) {
    if (!voter.alive || !voter.leaving)
      continue;
    const auto living = static_cast<std::size_t>(
        std::ranges::count_if(input.voters, [&voter](const MemberFacts& other) {
          return other.alive && other.member != voter.member;
        }));
    const std::string what = "leave of " + voter.name;
    if (living < needed) {
      out.waiting.push_back(wait_about(voter.name, what,
                                       std::to_string(needed) +
                                           " of the other voters have to sign, and " +
                                           std::to_string(living) + " live"));
    } else if (voter.contested) {
      out.waiting.push_back(
          wait_about(voter.name, what, "another ballot: the last one did not agree"));
    } else if (input.paused) {
      out.waiting.push_back(wait_about(voter.name, what, "evictions are paused"));
    } else {
      return removal(voter, Rule::kLeave, "it leaves on its own wish");
    }
  }
  return std::nullopt;
}

std::optional<Change> plan_step_down(const PlanInput& input, const MembershipSettings& rules,
                                     Plan& out) {
  const auto due = due_step_down(input, rules);
  if (!due)
    return std::nullopt;
  const MemberFacts& voter = *due->voter;
  std::string waits_for = due->waits_for;
  if (waits_for.empty() && !voter.steps_down)
    waits_for = "its consent, which takes up to two minutes";
  if (waits_for.empty() && voter.contested)
    waits_for = "another ballot: the last one did not agree";
  if (waits_for.empty())
    return removal(voter, Rule::kStepDown, due->reason);
  out.waiting.push_back(
      wait_about(voter.name, voter.name + " gives up its vote, because " + due->reason, waits_for));
  return std::nullopt;
}

// How long a dead learner keeps the only learner slot. It has more time if no other node needs the
// slot.
Duration learner_slot_timeout(const MemberFacts& learner, const PlanInput& input,
                              const MembershipSettings& rules) {
  const bool needed =
      input.voters.size() < seats(input, rules) || std::ranges::any_of(input.newcomers, may_join);
  return needed || learner.presence != Presence::kListed ? rules.ghost_after : rules.listed_grace;
}

bool blocks_better_node(const MemberFacts& learner, const PlanInput& input) {
  const auto is_better = [&learner](const NewcomerFacts& newcomer) {
    return may_join(newcomer) && newcomer.standing < learner.standing;
  };
  return std::ranges::any_of(input.newcomers, is_better);
}

std::string lack_of_seat(const MemberFacts& learner, const PlanInput& input, std::size_t wanted) {
  if (input.instances == 0)
    return unknown_size(input);
  if (input.voters.size() < wanted)
    return std::string("it is ") + to_text(learner.standing);
  return "all " + std::to_string(wanted) + " voter slots are taken";
}

std::optional<Change> plan_learner(const PlanInput& input, const MembershipSettings& rules,
                                   Plan& out) {
  const std::size_t wanted = seats(input, rules);
  for (const MemberFacts& learner : input.learners) {
    const auto wait = [&](const char* what, std::string why) {
      out.waiting.push_back(wait_about(learner.name, what + learner.name, std::move(why)));
    };
    if (learner.alive && learner.leaving)
      return removal(learner, Rule::kGhostLearner, "this learner leaves on its own wish");
    if (!learner.alive) {
      const Duration patience = learner_slot_timeout(learner, input, rules);
      if (learner.silent_for >= patience) {
        return removal(learner, Rule::kGhostLearner,
                       "this learner has been silent for " + whole_seconds(learner.silent_for));
      }
      wait("learner ", "silent for " + whole_seconds(learner.silent_for) + ", removed after " +
                           whole_seconds(patience));
    } else if (learner.stuck_for >= rules.learner_patience) {
      return removal(learner, Rule::kGhostLearner,
                     "this learner has made no progress for " + whole_seconds(learner.stuck_for) +
                         ", and there is one slot for learners");
    } else if (blocks_better_node(learner, input)) {
      return removal(learner, Rule::kGhostLearner,
                     std::string("this learner is ") + to_text(learner.standing) +
                         ", and a better node waits");
    } else if (!has_seat_for(learner.standing, learner.has_database, input, rules)) {
      wait("learner ", lack_of_seat(learner, input, wanted));
    } else if (!learner.in_sync) {
      wait("promotion of ",
           learner.stuck_for < seconds(5)
               ? "it has not caught up, or has not answered within 2 s"
               : "it has made no progress for " + whole_seconds(learner.stuck_for));
    } else if (input.voters.size() < wanted) {
      return change_of(learner, Kind::kPromote, Rule::kSeatEmpty,
                       std::to_string(input.voters.size()) + " of " + std::to_string(wanted) +
                           " voters, and it has caught up");
    } else {
      return change_of(learner, Kind::kPromote, Rule::kSeatEmpty,
                       "it has caught up, and takes over from a surplus voter");
    }
  }
  return std::nullopt;
}

Change addition(const NewcomerFacts& newcomer, Rule rule, const std::string& why) {
  return {Kind::kAddLearner,
          MemberId{},
          newcomer.node,
          newcomer.name,
          newcomer.peer_url,
          rule,
          "it is listed, alive and fresh, and " + why};
}

std::optional<Change> plan_join(const PlanInput& input, const MembershipSettings& rules,
                                Plan& out) {
  const std::size_t wanted = seats(input, rules);
  const auto wait = [&out](const NewcomerFacts& newcomer, std::string why) {
    out.waiting.push_back(wait_about(newcomer.name, "joining of " + newcomer.name, std::move(why),
                                     newcomer.alive_for));
    out.waiting.back().newcomer = newcomer.node;
  };
  if (input.instances == 0) {
    for (const NewcomerFacts& newcomer : input.newcomers)
      wait(newcomer, unknown_size(input));
  }
  if (!input.learners.empty())
    return std::nullopt;
  const MemberFacts* dead = find_where(input.voters, is_dead);
  for (const NewcomerFacts& newcomer : input.newcomers) {
    const bool has_seat = has_seat_for(newcomer.standing, newcomer.has_database, input, rules);
    if (!has_seat && !wants_standby_learner(input.voters.size(), input.instances))
      continue;
    if (!newcomer.fresh) {
      wait(newcomer, "it holds other data, and fluxpg deletes no data");
    } else if (newcomer.listed_for == Duration::zero()) {
      wait(newcomer, "it is not listed by the Flux API");
    } else if (dead != nullptr) {
      wait(newcomer, "etcd refuses every addition while voter " + dead->name + " is down");
    } else if (!has_seat) {
      return addition(newcomer, Rule::kSpare,
                      "a single voter would hold the only copy of etcd's data");
    } else if (input.voters.size() < wanted) {
      return addition(newcomer, Rule::kJoin,
                      std::to_string(input.voters.size()) + " of " + std::to_string(wanted) +
                          " voter slots are taken");
    } else {
      return addition(newcomer, Rule::kJoin, "a voter is surplus");
    }
  }
  return std::nullopt;
}

}  // namespace

Plan plan(const PlanInput& input, const MembershipSettings& rules) {
  Plan out;
  out.change = plan_eviction(input, rules, out);
  if (!out.change)
    out.change = plan_leave(input, out);
  if (!out.change)
    out.change = plan_step_down(input, rules, out);
  if (!out.change)
    out.change = plan_learner(input, rules, out);
  if (!out.change)
    out.change = plan_join(input, rules, out);
  return out;
}

}  // namespace fluxpg::supervisor
