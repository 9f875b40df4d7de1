#include "supervisor/core/postgres/database/database_servers.hpp"

#include <algorithm>

#include "base/search.hpp"

namespace fluxpg::supervisor {

namespace {

constexpr Duration kSilentStays = minutes(15);  // PostgreSQL may run although the daemon is down
constexpr Duration kFindsEachOther = minutes(1);

bool may_serve(const Now& now, const Observation& observed, const gossip::MemberView& member) {
  const ClusterId own = observed.state.cluster();
  if (own && member.info.cluster && member.info.cluster != own)
    return false;  // that cluster may have its own primary
  if (!gossip::is_gone(member.state) || now.boot - member.since < kSilentStays)
    return true;
  return std::ranges::any_of(observed.view.bindings(), [&](const auto& bound) {
    return bound.second.node == member.info.id;
  });
}

enum class ServerRank : std::uint8_t {
  kLeads,
  kMayLead,
  kLives,
  kIsGone
};

// Patroni's keys also name a primary whose daemon is down. Gossip names one while the keys cannot
// be read.
ServerRank rank_of(const gossip::MemberView& member, const record::PatroniCluster& patroni) {
  const bool lives = !gossip::is_gone(member.state);
  const bool says_it_leads = lives && member.info.postgres_role == to_text(PostgresRole::kPrimary);
  if (says_it_leads || member.info.name == patroni.primary)
    return ServerRank::kLeads;
  if (contains(patroni.standbys, member.info.name))
    return ServerRank::kMayLead;
  return lives ? ServerRank::kLives : ServerRank::kIsGone;
}

void add(std::vector<DatabaseServer>& servers, DatabaseServer server) {
  if (servers.size() < kMaxDatabaseServers && !contains(servers, server))
    servers.push_back(std::move(server));
}

}  // namespace

std::vector<DatabaseServer> remembered_servers(const AgentConfig& config, const NodeState& state) {
  std::vector<DatabaseServer> servers;
  // All instances of an app have the same ports, because the Flux specification fixes them.
  for (const Peer& peer : state.peers) {
    if (peer.address != config.address)
      add(servers, {{peer.address, config.ports.postgres}, {peer.address, config.ports.patroni}});
  }
  return servers;
}

std::vector<DatabaseServer> database_servers(const Now& now, const Observation& observed,
                                             const record::PatroniCluster& patroni,
                                             const std::vector<DatabaseServer>& before,
                                             const std::set<NodeId>& departed) {
  const auto& members = observed.gossip.members();
  std::vector<DatabaseServer> servers;
  servers.reserve(members.size());
  for (const ServerRank rank :
       {ServerRank::kLeads, ServerRank::kMayLead, ServerRank::kLives, ServerRank::kIsGone}) {
    for (const auto& [id, member] : members) {
      const gossip::NodeInfo& info = member.info;
      if (rank_of(member, patroni) != rank || info.address == observed.config.address ||
          !may_serve(now, observed, member))
        continue;
      if (gossip::is_gone(member.state) && departed.contains(id))
        continue;
      add(servers, {{info.address, info.ports.postgres}, {info.address, info.ports.patroni}});
    }
  }
  const auto is_taken = [&members](const std::string& address) {
    return std::ranges::any_of(
        members, [&address](const auto& member) { return member.second.info.address == address; });
  };
  // Gossip has one address per node. If a node's volume was copied, that may be the copy's, so the
  // node is also asked where it joined.
  for (const auto& [member, binding] : observed.view.bindings()) {
    const gossip::MemberView* heard = observed.heard(binding.node);
    if (heard == nullptr || !may_serve(now, observed, *heard))
      continue;
    if (binding.address.empty() || binding.address == observed.config.address ||
        is_taken(binding.address))
      continue;
    add(servers, {{binding.address, heard->info.ports.postgres},
                  {binding.address, heard->info.ports.patroni}});
  }
  if (now.boot - observed.started >= kFindsEachOther)
    return servers;
  for (const DatabaseServer& server : before) {
    if (!is_taken(server.postgres.address))
      add(servers, server);
  }
  return servers;
}

}  // namespace fluxpg::supervisor
