#include "supervisor/daemon/performers/proxy/client_routes.hpp"

#include <fluxpg/contract.h>

#include <format>

namespace fluxpg::daemon {

namespace {

constexpr std::uint64_t kUnknownCount = UINT64_MAX;
constexpr const char* kEndIdleReaders =
    "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE pg_is_in_recovery() "
    "AND backend_type = 'client backend' AND state = 'idle' AND client_addr IN "
    "('" FLUXPG_FROM_NODES "', '" FLUXPG_FROM_UNTRUSTED_OF_NODES "')";

std::string routed_address(const std::string& name, const std::string& self,
                           const std::map<std::string, std::string>& addresses) {
  if (name == self)
    return "own";
  const auto found = addresses.find(name);
  return found != addresses.end() && is_ipv4(found->second) ? found->second : "-";
}

// For HAProxy and PgBouncer. All connections to one server differ only in their own port.
std::string connection_name(const supervisor::TcpConnection& connection) {
  return std::to_string(connection.own_port) + "-" + to_text(connection.peer);
}

}  // namespace

std::string route_command(const supervisor::SetRoute& order, const std::string& self) {
  const ClientRoute& route = order.route;
  return std::string("route ") +
         name_of(route.mode,
                 {FLUXPG_ROUTE_USE, FLUXPG_ROUTE_CHECK, FLUXPG_ROUTE_WAIT, FLUXPG_ROUTE_HOLD}) +
         " " + routed_address(route.primary, self, order.addresses) + " " +
         routed_address(route.reader, self, order.addresses);
}

ClientRoutes::ClientRoutes(const Context& context, ProcessControl& control, const Self& self,
                           Interventions& done)
    : context_(context), self_(self), done_(done) {
  if (has_pool(context.settings))
    pool_.emplace(context, control, self);
  if (pool_ && context.settings.local_reads)
    router_.emplace(context, control, self);
}

void ClientRoutes::handle(const supervisor::SetRoute& order) {
  wanted_ = order;
  tell_haproxy();
  if (pool_)
    pool_->follow(order.route);
  if (router_)
    router_->follow(order.route);
}

void ClientRoutes::tick() {
  if (router_)
    router_->ask();
  if (pool_ && pool_mode_ && haproxy_has_run_)
    pool_->keep_running(*pool_mode_);
  tell_haproxy();
}

void ClientRoutes::describe(supervisor::NodeStatus& status) const {
  if (pool_)
    status.add({"pool-fails", status.self_name, pool_->trouble()});
}

// One command at a time, so that an older route cannot overtake a newer one. HaproxyProcess
// reports an HAProxy that does not run.
void ClientRoutes::tell_haproxy() {
  if (is_telling_)
    return;
  is_telling_ = true;
  haproxy_(route_command(wanted_, self_.name), [this,
                                                told = wanted_](const SocketAnswer& sessions) {
    haproxy_has_run_ = haproxy_has_run_ || sessions.has_value();
    const std::uint64_t open =
        sessions
            ? number_from_decimal(sessions->substr(0, sessions->find('\n'))).value_or(kUnknownCount)
            : 0;
    context_.later({}, [this, told, open] { drain(told, open); });
  });
}

// In a hold, it asks HAProxy again and again, until the `open` sessions of the pool have ended.
void ClientRoutes::drain(const supervisor::SetRoute& told, std::uint64_t open) {
  is_telling_ = false;
  const std::uint64_t hold = told.route.hold;
  const bool holds = told.route.mode == ClientRoute::Mode::kHold && drained_ != hold;
  const bool is_drained = holds && (pool_ ? pool_->drain(hold, open) : open == 0);
  if (is_drained) {
    drained_ = hold;
    context_.feed(supervisor::PoolDrained{hold});
  }
  if (wanted_ != told || (holds && !is_drained))
    tell_haproxy();
}

void ClientRoutes::end_idle_readers() {
  if (session_.busy())
    return;
  session_.run({kEndIdleReaders}, [this](const SqlResult& ended) {
    if (ended && !ended->empty()) {
      done_.cancels.push_back(std::format(
          "ends idle sessions of the read port ({}), because it lags behind the primary",
          ended->size()));
    }
  });
}

void ClientRoutes::handle(const supervisor::EndConnections& order) {
  if (!pool_)
    return;
  std::set<std::string> of_haproxy;
  std::set<std::string> clients_of_pool;
  for (const supervisor::TcpConnection& each : order.connections) {
    if (each.owner == supervisor::TcpConnection::Owner::kHaproxy) {
      of_haproxy.insert(connection_name(each));
    } else if (each.own_port == context_.settings.pool_port) {
      clients_of_pool.insert(to_text(each.peer));
    } else {
      pool_->end_session(connection_name(each));
    }
  }
  pool_->end_clients(clients_of_pool);
  end_in_haproxy(of_haproxy);
}

void ClientRoutes::end_in_haproxy(std::set<std::string> names) {
  constexpr std::size_t kLongestLine = 8000;  // half of HAProxy's buffer
  std::string line;
  while (!names.empty() && line.size() < kLongestLine)
    line += names.extract(names.begin()).value() + ",";
  if (!line.empty())
    haproxy_("abandon " + line, [this, names](const SocketAnswer&) { end_in_haproxy(names); });
}

}  // namespace fluxpg::daemon
