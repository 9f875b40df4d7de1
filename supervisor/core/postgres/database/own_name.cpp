#include "supervisor/core/postgres/database/own_name.hpp"

#include <algorithm>
#include <tuple>

#include "supervisor/core/interface/node_name.hpp"

namespace fluxpg::supervisor {

std::string name_is_used_at(const Observation& observed, const record::PatroniCluster& patroni) {
  const std::string& address = patroni.member(observed.config.name).address;
  return address == observed.config.address ? "" : address;
}

// Another node at this address is this one before it lost its disk.
std::string next_name(const Observation& observed, const record::PatroniCluster& patroni) {
  const AgentConfig& own = observed.config;
  const std::string& used_at = patroni.member(own.name).address;
  // A running Patroni may have confirmed commits under its name, unless it still waits for its
  // clone. That gets its control file last.
  const bool runs = observed.host.patroni.is_up();
  const bool is_empty =
      observed.postgres.system_id.empty() && observed.postgres.role == PostgresRole::kUnknown;
  if (runs && !is_empty)
    return "";
  // Of two nodes with data, the one at the name's address got it later, and may have confirmed
  // commits under it.
  const auto claim = [&](bool has_data, const std::string& address, const NodeId& node) {
    return std::tuple(has_data, address == used_at, name_for(address) == own.name, node);
  };
  const auto is_stronger = [&](const NodeId& node, const std::string& name, bool has_data) {
    if (node == observed.self() || name != own.name)
      return false;
    const std::string address = observed.address_of(node);
    return !address.empty() && address != own.address &&
           claim(has_data, address, node) >
               claim(observed.host.postgres_data && !runs, own.address, observed.self());
  };
  const bool lives = std::ranges::any_of(observed.gossip.members(), [&](const auto& entry) {
    return observed.alive(entry.first) &&
           is_stronger(entry.first, entry.second.info.name, !entry.second.info.system_id.empty());
  });
  const bool may_return = std::ranges::any_of(observed.view.bindings(), [&](const auto& entry) {
    const record::Binding& bound = entry.second;
    const gossip::NodeInfo* info = observed.info(bound.node);
    return !observed.alive(bound.node) &&
           is_stronger(bound.node, info != nullptr ? info->name : bound.name, true);
  });
  if (!lives && !may_return)
    return "";
  const std::string plain = name_for(own.address);
  return plain != own.name ? plain : plain + "-" + short_text(observed.self());
}

}  // namespace fluxpg::supervisor
