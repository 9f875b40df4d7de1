#include "supervisor/core/etcd/recovery/certainty.hpp"

#include <algorithm>
#include <vector>

#include "base/search.hpp"
#include "supervisor/core/observation/best_copy.hpp"
#include "supervisor/core/observation/last_known_voters.hpp"

namespace fluxpg::supervisor {

namespace {

// Flux drops the row of a deleted app within two minutes, and some backends hear of it minutes
// later.
constexpr Duration kRowGoesWithin = minutes(5);

NamedNode node_of_seat(const KnownVoter& voter) {
  return {voter.node, voter.name, voter.address};
}

// The voters and the learners.
std::vector<NamedNode> members_of_etcd(const Observation& observed) {
  std::vector<NamedNode> members;
  for (const KnownVoter& voter : known_voters(observed))
    members.push_back(node_of_seat(voter));
  for (const KnownLearner& learner : observed.state.learners())
    members.push_back({learner.node, learner.name, observed.address_of(learner.node)});
  return members;
}

// True if the voters that match could be a majority, together with so many further ones. This node
// is never among them, because it knows what it has done, and stops its etcd when it goes on.
template <class Predicate>
bool could_be_majority(const Observation& observed, std::size_t further, Predicate matches) {
  Shares found = shares(known_voters(observed), [&](const KnownVoter& voter) {
    return voter.node != observed.self() && matches(node_of_seat(voter));
  });
  found.with.those += further;
  found.without.those += further;
  return found.possibly();
}

// Each row that has appeared since a voter fell silent, and has never answered, may be that voter
// at a new address.
std::size_t count_strangers(const Now& now, const Observation& observed) {
  TimePoint first_silence = now.boot;
  for (const KnownVoter& voter : known_voters(observed)) {
    if (!is_heard(now, observed, voter.node))
      first_silence = std::min(first_silence, silent_since(observed, voter.node));
  }
  const auto is_new_stranger = [&](const std::string& address) {
    const TimePoint listed = observed.listing.listed_since(address).value_or(now.boot);
    return listed >= first_silence && is_stranger(observed, address);
  };
  const auto rows = observed.listing.listed_within(now, now.boot - first_silence);
  return static_cast<std::size_t>(std::ranges::count_if(rows, is_new_stranger));
}

// How sure this node is that the other one has not run since this node last had a majority.
Proof proof_of_end(const Now& now, const Observation& observed, const Witness& witness,
                   const NamedNode& node) {
  const std::optional<TimePoint> end = witness.end_of(node.id);
  const std::optional<Gone> its = gone(now, observed, node);
  if (!end || !its)
    return Proof::kNone;
  if (its->first_sign - *end <= kRowGoesWithin)
    return Proof::kComplete;
  return its->is_certain ? Proof::kUnlessTheyRanAgain : Proof::kNone;
}

// The nodes of which each has every acknowledged commit, the primary first.
std::vector<std::string> complete_copies(const record::PatroniCluster& keys) {
  if (!keys.quorum_commit)
    return {keys.primary};
  std::vector<std::string> names{keys.sync_primary};
  if (keys.quorum == 0)
    names.insert(names.end(), keys.standbys.begin(), keys.standbys.end());
  return names;
}

bool has_complete_copy(const Observation& observed, const record::PatroniCluster& keys) {
  const std::string& own = observed.postgres.system_id;
  const bool is_usable = !own.empty() && own == observed.view.database() &&
                         !observed.state.keeps_postgres() && !observed.state.has_resigned;
  return is_usable && contains(complete_copies(keys), observed.config.name);
}

bool another_has_newer_keys(const Observation& observed) {
  const std::int64_t own = observed.view.own() ? observed.view.own()->header.revision : 0;
  return std::ranges::any_of(nodes_at_hand(observed), [&](const gossip::NodeInfo* other) {
    return other->cluster == observed.state.cluster() && other->remains &&
           other->remains->etcd_revision > own;
  });
}

// How sure this node is that a member that comes before it has not gone on already.
Proof proof_against_rival(const Now& now, const Observation& observed, const Witness& witness,
                          const NamedNode& rival) {
  if (!gone(now, observed, rival) || count_strangers(now, observed) > 0)
    return Proof::kNone;
  // It goes on only after the loss of a voter, too.
  const auto is_another_loss = [&](const KnownVoter& voter) {
    return voter.node != rival.id && gone(now, observed, node_of_seat(voter));
  };
  if (std::ranges::none_of(known_voters(observed), is_another_loss))
    return Proof::kComplete;
  return proof_of_end(now, observed, witness, rival);
}

// The first silent voter that is not gone.
SurvivalWait wait_for_voter(const Now& now, const Observation& observed) {
  for (const KnownVoter& voter : known_voters(observed)) {
    if (!is_heard(now, observed, voter.node) && !gone(now, observed, node_of_seat(voter)))
      return survival_wait::NodeMayReturn{voter.name};
  }
  return survival_wait::Majority{};
}

// Each compares what all have announced, so they choose the same node.
Expected<const gossip::NodeInfo*, SurvivalWait> first_survivor(const Observation& observed) {
  const gossip::NodeInfo* first = nullptr;
  const auto rank = [](const gossip::NodeInfo* node) {
    return std::tuple(node->remains->etcd_rank, node->remains->etcd_revision, node->id);
  };
  for (const gossip::NodeInfo* node : nodes_at_hand(observed)) {
    if (node->cluster != observed.state.cluster())
      continue;
    if (!node->remains)
      return unexpected<SurvivalWait>(survival_wait::CopyIsUnread{node->name});
    if (first == nullptr || rank(node) > rank(first))
      first = node;
  }
  if (first == nullptr)
    return unexpected<SurvivalWait>(survival_wait::CopyIsUnread{observed.config.name});
  return first;
}

Survival judge_without_proof(const Now& now, const Observation& observed,
                             TimePoint majority_lost_at) {
  const auto copy = best_copy(now, observed);
  const auto wait = wait_for_lost_nodes(now, observed, members_of_etcd(observed), majority_lost_at);
  const bool is_only_time = wait && std::holds_alternative<survival_wait::LongWait>(*wait);
  if (!copy && (!wait || (is_only_time && needs_operator(copy.error()))))
    return copy.error();
  if (wait)
    return *wait;
  const auto first = first_survivor(observed);
  if (!first)
    return first.error();
  if ((*first)->remains->etcd_rank == static_cast<std::uint32_t>(EtcdCopy::kNone))
    return GivesUpCluster{};
  if ((*first)->id != observed.self())
    return survival_wait::AnotherGoesFirst{(*first)->name};
  return Recovers{.lacks_proof = true};
}

}  // namespace

Proof proof_of(const Now& now, const Observation& observed, const Witness& witness,
               const record::PatroniCluster& keys) {
  if (!witness.has_watched() || !has_complete_copy(observed, keys) ||
      another_has_newer_keys(observed))
    return Proof::kNone;

  const std::size_t strangers = count_strangers(now, observed);
  const auto could_have_run = [&](Proof needed) {
    return could_be_majority(observed, strangers, [&](const NamedNode& voter) {
      return proof_of_end(now, observed, witness, voter) < needed;
    });
  };
  if (could_have_run(Proof::kUnlessTheyRanAgain))
    return Proof::kNone;
  Proof proof = could_have_run(Proof::kComplete) ? Proof::kUnlessTheyRanAgain : Proof::kComplete;

  // Two survivors must not both go on. A node without a member of etcd cannot.
  const std::vector<NamedNode> members = members_of_etcd(observed);
  for (const std::string& name : complete_copies(keys)) {
    if (name == observed.config.name)
      break;
    for (const NamedNode& member : members) {
      if (member.name == name)
        proof = std::min(proof, proof_against_rival(now, observed, witness, member));
    }
  }
  return proof;
}

Survival judge_survival(const Now& now, const Observation& observed, Proof proof,
                        TimePoint majority_lost_at) {
  const auto obstacle = obstacle_to_going_on(now, observed);
  if (obstacle && needs_operator(*obstacle))
    return *obstacle;

  // A partition alone starts no recovery, and the old cluster must never have a majority again.
  const auto may_return = [&](const NamedNode& voter) { return !gone(now, observed, voter); };
  const std::vector<KnownVoter> voters = known_voters(observed);
  if (std::ranges::all_of(voters, may_return, node_of_seat) ||
      could_be_majority(observed, 0, may_return))
    return wait_for_voter(now, observed);

  Survival survival = Recovers{.lacks_proof = proof != Proof::kComplete};
  if (proof == Proof::kNone)
    survival = judge_without_proof(now, observed, majority_lost_at);
  if (obstacle && !std::holds_alternative<SurvivalWait>(survival))
    return *obstacle;
  return survival;
}

}  // namespace fluxpg::supervisor
