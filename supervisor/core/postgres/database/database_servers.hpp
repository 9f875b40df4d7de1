// The other nodes to which this node's HAProxy may send clients. HAProxy itself finds the primary
// among them.
#pragma once

#include <set>
#include <vector>

#include "supervisor/core/observation/observation.hpp"
#include "supervisor/core/record/patroni_cluster.hpp"

namespace fluxpg::supervisor {

// Each costs HAProxy memory and health checks. In a larger cluster, those that lead or may soon
// lead come first.
constexpr std::size_t kMaxDatabaseServers = 31;

// The nodes that were saved before the last restart, until gossip has found them again.
std::vector<DatabaseServer> remembered_servers(const AgentConfig& config, const NodeState& state);
// `before`: the result of the last call, or the remembered ones.
std::vector<DatabaseServer> database_servers(const Now& now, const Observation& observed,
                                             const record::PatroniCluster& patroni,
                                             const std::vector<DatabaseServer>& before,
                                             const std::set<NodeId>& departed = {});

}  // namespace fluxpg::supervisor
