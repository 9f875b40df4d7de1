#include "supervisor/daemon/proxy/client_watch.hpp"

#include "supervisor/daemon/proxy/vanished_clients.hpp"

namespace fluxpg::daemon {

ClientWatch::ClientWatch(const Context& context, PoolProcess& pool)
    : context_(context),
      pool_(pool),
      haproxy_(haproxy_socket(context)),
      blind_(context.log, "Vanished clients are noticed again.") {}

void ClientWatch::look(const supervisor::NodeStatus& status) {
  if (++looks_ % 2 != 0)
    return;  // the kernel goes through the connections of the whole host
  const auto connections = tcp_connections();
  blind_.set(connections ? ""
                         : "A vanished client can keep its locks for 15 minutes, because the "
                           "kernel does not list the connections: " +
                               connections.error() + ". Load its module tcp_diag.");
  if (!connections)
    return;
  std::set<std::string> nodes;
  for (const supervisor::MemberRow& member : status.members) {
    if (const auto endpoint = endpoint_from_text(member.endpoint);
        endpoint && member.node != status.self)
      nodes.insert(endpoint->address);
  }
  const Settings& s = context_.settings;
  const auto peers = vanished_clients(
      *connections,
      {s.ports.postgres, s.ports.patroni, s.primary_port, s.replica_port, s.pool_port}, nodes);
  if (peers.empty())
    return;
  context_.log.write(Level::kInfo, "Ending connections whose other end has vanished: " +
                                       std::to_string(peers.size()) + ", such as " +
                                       *peers.begin() + ".");
  pool_.end_clients(peers);
  end_in_haproxy(peers);
}

void ClientWatch::end_in_haproxy(std::set<std::string> peers) {
  constexpr std::size_t kLongestLine = 8000;  // half of HAProxy's buffer
  std::string line;
  while (!peers.empty() && line.size() < kLongestLine)
    line += peers.extract(peers.begin()).value() + ",";
  if (!line.empty())
    haproxy_("abandon " + line,
             [this, peers](const Expected<std::string, std::string>&) { end_in_haproxy(peers); });
}

}  // namespace fluxpg::daemon
