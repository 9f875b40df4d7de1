// Who the voters are, also while etcd cannot be asked.
//
// A restarted etcd without a leader does not return its member list. The daemon therefore saves
// each promotion and removal to disk before it calls etcd. If the result is unknown after a crash,
// the daemon checks for a majority both with and without that member.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

// The voters as etcd lists them. If etcd was not read since this daemon started, as the daemon
// saved them.
std::vector<KnownVoter> known_voters(const Observation& observed);
// The same, with the time since when each voter is silent, for the state file. nullopt: nothing is
// known.
std::optional<std::vector<KnownVoter>> voters_to_remember(const Now& now,
                                                          const Observation& observed);
// The learners, for the state file. One of them may be promoted later, and this node may not see
// it.
std::vector<KnownLearner> learners_to_remember(const Now& now, const Observation& observed);
// True if the saved voters allow for this change. Only then may etcd be called.
bool remembers(const std::vector<KnownVoter>& voters, const record::Change& change);

const KnownVoter* find(const std::vector<KnownVoter>& voters, MemberId member);
const KnownLearner* known_learner(const NodeState& state, MemberId member);
// True if this node's etcd data has Patroni's keys. A learner that has just joined lacks them.
// Without its configuration, Patroni would make a new, empty database.
bool has_patroni_keys(const Observation& observed);

// How many of the voters meet a condition.
struct Share {
  std::size_t voters = 0;
  std::size_t those = 0;
  void add(bool counts) {
    ++voters;
    those += counts ? 1 : 0;
  }
  std::size_t majority() const { return voters / 2 + 1; }
  bool is_majority() const { return those >= majority(); }
};
// The same for both voter sets that etcd may use: with the uncertain voter, and without.
struct Shares {
  Share with;
  Share without;
  bool surely() const { return with.is_majority() && without.is_majority(); }
  bool possibly() const { return with.is_majority() || without.is_majority(); }
  // The voter set that lacks a majority. If both do, or none does: the larger one.
  const Share& worse() const {
    return with.is_majority() && !without.is_majority() ? without : with;
  }
};
template <class Predicate>
Shares shares(const std::vector<KnownVoter>& voters, Predicate does) {
  Shares result;
  for (const KnownVoter& voter : voters) {
    const bool counts = does(voter);
    result.with.add(counts);
    if (!voter.uncertain)
      result.without.add(counts);
  }
  return result;
}

}  // namespace fluxpg::supervisor
