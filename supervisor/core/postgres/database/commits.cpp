#include "supervisor/core/postgres/database/commits.hpp"

#include <algorithm>

namespace fluxpg::supervisor {

std::string missing_primary(const record::PatroniCluster& cluster, const Observation& observed) {
  if (cluster.members.empty() || !cluster.primary.empty()) return "";
  // Gossip tells of a new primary before this node reads Patroni's keys again.
  const bool known = observed.postgres.role == PostgresRole::kPrimary || observed.another_is_primary();
  return known ? "" : "PostgreSQL has no primary, so nothing can be written";
}

std::vector<std::string> nodes_that_confirm_nothing(const record::PatroniCluster& cluster, const Observation& observed) {
  std::vector<std::string> names;
  if (cluster.primary.empty() || !cluster.quorum_commit || cluster.paused || cluster.sync_primary != cluster.primary) return names;
  const auto& confirm = cluster.standbys;
  const auto check = [&](const std::string& name) {
    if (name != cluster.primary && std::find(confirm.begin(), confirm.end(), name) == confirm.end()) names.push_back(name);
  };
  if (!observed.state.leave) check(observed.config.name);
  for (const auto& [id, member] : observed.gossip.members()) {
    if (member.state == gossip::State::kAlive && !member.info.leaving) check(member.info.name);
  }
  return names;
}

}  // namespace fluxpg::supervisor
