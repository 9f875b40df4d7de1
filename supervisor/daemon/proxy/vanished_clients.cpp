#include "supervisor/daemon/proxy/vanished_clients.hpp"

namespace fluxpg::daemon {

namespace {

constexpr Duration kSilentFor = seconds(13);  // four keep-alives
constexpr Duration kAnswerTakes = milliseconds(500);

}  // namespace

std::set<std::string> vanished_clients(const std::vector<TcpConnection>& connections,
                                       const std::set<std::uint16_t>& ports,
                                       const std::set<std::string>& nodes) {
  // The kernel asks a client that does not read ever more rarely. But a live node always talks on
  // other connections.
  std::set<std::string> silent_nodes = nodes;
  for (const TcpConnection& each : connections) {
    if (each.heard_ago < kSilentFor)
      silent_nodes.erase(each.peer.address);
  }
  std::set<std::string> vanished;
  for (const TcpConnection& each : connections) {
    if (each.heard_ago < kSilentFor || !ports.contains(each.own_port))
      continue;
    const bool ignores_data = each.unacknowledged && each.sent_ago >= kAnswerTakes &&
                              each.sent_ago + kAnswerTakes < each.heard_ago;
    if (ignores_data || each.unanswered_probes >= 3 || silent_nodes.contains(each.peer.address))
      vanished.insert(to_text(each.peer));
  }
  return vanished;
}

}  // namespace fluxpg::daemon
