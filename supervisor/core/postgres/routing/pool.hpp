// Decides how this node's pool runs: its share of PostgreSQL's sessions, whether they pass the
// router of local reads, and which connections are dead.
#pragma once

#include <optional>
#include <set>
#include <vector>

#include "supervisor/core/interface/agent_config.hpp"
#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/view/cluster_view.hpp"

namespace fluxpg::supervisor {

// The sessions that one node's PgBouncer may open. A fifth of `max_connections` is left for other
// clients and the cluster.
std::uint64_t pool_budget(std::uint64_t max_connections, std::uint64_t nodes);
// A warning for each limit of this server that the pools or the replication of so many nodes would
// exceed.
std::vector<Problem> settings_too_low(const health::Sample& server, std::uint64_t nodes);
// The connections of HAProxy and the pool whose other end has vanished, or that the network has
// dropped, whichever end has opened them. Their clients would wait, and their transactions would
// keep their locks. `nodes` are the addresses of the other nodes.
std::vector<TcpConnection> dead_connections(const std::vector<TcpConnection>& connections,
                                            const std::set<std::string>& nodes);

class Pool {
 public:
  // Both must outlive this object.
  Pool(const ClusterView& view, const AgentConfig& config) : view_(&view), config_(&config) {}

  void take(const RouterSeen& seen, Effects& out);
  void take(const ConnectionsSeen& seen, Effects& out) const;
  void follow(const ServerSeen& server, Effects& out);
  void tick(const ClientRoute& route, Effects& out);

  const std::optional<LocalReads>& reads() const { return reads_; }
  void describe(const health::Sample& server, NodeStatus& status) const;

 private:
  bool router_fails() const;

  const ClusterView* view_;
  const AgentConfig* config_;
  std::string version_;             // of this primary
  std::optional<RunPool> mode_;     // as it was last ordered
  std::uint64_t sessions_ = 10;     // until max_connections is known
  bool is_beside_primary_ = false;  // where the router would only cost time
  bool router_has_answered_ = false;
  int misses_ = 0;  // of the router, in a row
  std::optional<LocalReads> reads_;
};

}  // namespace fluxpg::supervisor
