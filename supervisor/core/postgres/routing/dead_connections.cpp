#include "supervisor/core/postgres/routing/dead_connections.hpp"

namespace fluxpg::supervisor {

std::vector<TcpConnection> dead_connections(const std::vector<TcpConnection>& connections,
                                            const std::set<std::string>& nodes) {
  // The kernel asks a peer that does not read ever more rarely. But a live node always talks on
  // other connections.
  std::set<std::string> silent_nodes = nodes;
  for (const TcpConnection& each : connections) {
    if (each.silence.heard_ago < kLongestTcpSilence)
      silent_nodes.erase(each.peer.address);
  }
  std::vector<TcpConnection> dead;
  for (const TcpConnection& each : connections) {
    if (each.owner == TcpConnection::Owner::kOther)
      continue;
    if (has_stopped_answering(each.silence) || silent_nodes.contains(each.peer.address))
      dead.push_back(each);
  }
  return dead;
}

}  // namespace fluxpg::supervisor
