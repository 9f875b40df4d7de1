#include "supervisor/core/postgres/database/commits.hpp"

#include <algorithm>

#include "base/day.hpp"
#include "base/search.hpp"
#include "supervisor/core/observation/gone.hpp"

namespace fluxpg::supervisor {

namespace {

// /sync keeps the names of lost standbys while commits wait, so a name there does not prove that it
// streams.
bool confirms(const record::PatroniCluster& cluster, const std::string& name) {
  return cluster.sync_primary == cluster.primary && contains(cluster.standbys, name) &&
         cluster.members.contains(name) && cluster.member(name).streams.value_or(true);
}

// The key of a dead node says "streaming" until it expires.
bool has_died(const Now& now, const Observation& observed, const std::string& name) {
  const NodeId node = bearer_of(observed, name).id;
  return observed.heard(node) != nullptr && !is_heard(now, observed, node);
}

}  // namespace

Commits commits(const Now& now, const record::PatroniCluster& cluster,
                const Observation& observed) {
  if (cluster.primary.empty() || !observed.view.list_is_current(now))
    return Commits::kUnknown;
  if (!cluster.quorum_commit)
    return Commits::kAsynchronous;
  if (cluster.sync_primary != cluster.primary)
    return Commits::kUnknown;
  if (cluster.member(cluster.primary).waits_for_standby)
    return Commits::kWaiting;
  if (cluster.standbys.empty()) {
    if (cluster.strict_commit)
      return Commits::kWaiting;
    const bool single = observed.instances == 0 ? observed.view.list().members.size() == 1
                                                : observed.instances == 1;
    return single ? Commits::kSingleNode : Commits::kOneDisk;
  }
  const auto missing = std::ranges::count_if(cluster.standbys, [&](const std::string& name) {
    return !confirms(cluster, name) || has_died(now, observed, name);
  });
  return missing > cluster.quorum || missing == std::ssize(cluster.standbys) ? Commits::kWaiting
                                                                             : Commits::kReplicated;
}

std::string commits_problem(const Now& now, const Observation& observed, Commits state,
                            const record::PatroniCluster& cluster, const StandbyWait& wait) {
  if (state == Commits::kOneDisk)
    return "commits are on one disk only: the primary " + cluster.primary +
           " has no standby, and they are lost if its disk is. Bring a standby back";
  if (state != Commits::kWaiting)
    return "";
  const std::string text =
      "commits wait for a standby: too few are known to stream from the primary " + cluster.primary;
  if (cluster.strict_commit)
    return text + ". In strict mode it never commits alone, so bring a standby back";
  if (wait.awaited().empty())
    return text + ". No lost standby has every commit, so it commits alone within a minute";
  return text + ". It commits alone when " + wait.awaited() +
         " is gone for good or resigns, or at " + moment_text(now.wall + wait.left(now, observed));
}

std::string missing_primary(const record::PatroniCluster& cluster, const Observation& observed) {
  if (cluster.members.empty() || !cluster.primary.empty())
    return "";
  // Gossip tells of a new primary before this node reads Patroni's keys again.
  if (observed.cluster_has_primary())
    return "";
  std::string text = "PostgreSQL has no primary, so nothing can be written";
  const auto* blocker = find_where(cluster.members, [&cluster](const auto& member) {
    return member.second.standing == to_text(Standing::kUnreachable) &&
           contains(cluster.standbys, member.first);
  });
  if (blocker == nullptr)
    return text;
  return text + ". The latest commits may be only on " + blocker->first +
         ", which the others cannot reach: open its ports";
}

std::vector<std::string> nodes_that_confirm_nothing(const record::PatroniCluster& cluster,
                                                    const Observation& observed) {
  std::vector<std::string> names;
  if (cluster.primary.empty() || !cluster.quorum_commit || cluster.paused)
    return names;
  const auto check = [&](const std::string& name) {
    const bool streams_in_reserve =
        cluster.is_in_reserve(name) && cluster.members.at(name).streams.value_or(true);
    if (name != cluster.primary && !confirms(cluster, name) && !streams_in_reserve)
      names.push_back(name);
  };
  if (!observed.state.leave)
    check(observed.config.name);
  for (const auto& [id, member] : observed.gossip.members()) {
    if (member.state == gossip::State::kAlive && !member.info.leaving)
      check(member.info.name);
  }
  return names;
}

}  // namespace fluxpg::supervisor
