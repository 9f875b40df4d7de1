#include "supervisor/daemon/proxy/connection_watch.hpp"

#include <pwd.h>

#include "supervisor/daemon/proxy/dead_connections.hpp"

namespace fluxpg::daemon {

namespace {

uid_t id_of_user(const char* name) {
  constexpr auto kOwnsNothing = static_cast<uid_t>(-1);
  const passwd* user = ::getpwnam(name);
  return user == nullptr ? kOwnsNothing : user->pw_uid;
}

std::set<std::string> other_nodes_addresses(const supervisor::NodeStatus& status) {
  std::set<std::string> addresses;
  for (const supervisor::MemberRow& member : status.members) {
    const auto endpoint = endpoint_from_text(member.endpoint);
    if (endpoint && member.node != status.self)
      addresses.insert(endpoint->address);
  }
  return addresses;
}

}  // namespace

ConnectionWatch::ConnectionWatch(const Context& context, PoolProcess& pool)
    : context_(context),
      pool_(pool),
      haproxy_(haproxy_socket(context)),
      haproxy_user_(id_of_user("haproxy")),
      pool_user_(id_of_user("pgbouncer")),
      blind_(context.log, "Dead connections are noticed again.") {}

void ConnectionWatch::look(const supervisor::NodeStatus& status) {
  if (++looks_ % 2 != 0)
    return;  // the kernel goes through the connections of the whole host
  const auto connections = tcp_connections();
  blind_.set(connections ? ""
                         : "A dead connection can block its client and keep its locks for 15 "
                           "minutes, because the kernel does not list the connections: " +
                               connections.error() + ". Load its module tcp_diag.");
  if (!connections)
    return;
  const auto dead =
      dead_connections(*connections, {haproxy_user_, pool_user_}, other_nodes_addresses(status));
  if (dead.empty())
    return;
  context_.log.write(Level::kInfo, "Ending connections whose other end has stopped answering: " +
                                       std::to_string(dead.size()) + ", such as " +
                                       to_text(dead.front().peer) + ".");
  std::set<std::string> of_haproxy;
  std::set<std::string> clients_of_pool;
  for (const TcpConnection& each : dead) {
    if (each.owner == haproxy_user_)
      of_haproxy.insert(each.name());
    else if (each.own_port == context_.settings.pool_port)
      clients_of_pool.insert(to_text(each.peer));
    else
      pool_.end_session(each.name());
  }
  pool_.end_clients(clients_of_pool);
  end_in_haproxy(of_haproxy);
}

void ConnectionWatch::end_in_haproxy(std::set<std::string> names) {
  constexpr std::size_t kLongestLine = 8000;  // half of HAProxy's buffer
  std::string line;
  while (!names.empty() && line.size() < kLongestLine)
    line += names.extract(names.begin()).value() + ",";
  if (!line.empty())
    haproxy_("abandon " + line,
             [this, names](const Expected<std::string, std::string>&) { end_in_haproxy(names); });
}

}  // namespace fluxpg::daemon
