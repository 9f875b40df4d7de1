// Keeps PgBouncer running, within this node's share of PostgreSQL's sessions, and away from a
// primary that stops.
#pragma once

#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/postgres/sql_session.hpp"
#include "supervisor/daemon/proxy/pool_rules.hpp"
#include "supervisor/daemon/proxy/route_rules.hpp"

namespace fluxpg::daemon {

class PoolProcess {
 public:
  explicit PoolProcess(const Surroundings& around);
  void look(const PoolMode& mode);
  void follow(const ClientRoute& route);
  // Closes each session when its transaction ends, once for each hold. HAProxy must already let the
  // new ones wait. PgBouncer's own PAUSE would outlast a dead daemon. `open` sessions were left a
  // moment ago. True once only pinned ones are: the server's stop ends them all at once, so that no
  // lock passes to a client that waits for it.
  bool drain(std::uint64_t hold, std::uint64_t open);
  // Ends the clients that come from these ADDRESS:PORT.
  void end_clients(const std::set<std::string>& peers);
  // Ends the session of the primary that has this TcpConnection::name(). Its client gets an error.
  void end_session(const std::string& connection);
  // The number of pinned clients, if no further one is admitted; otherwise 0.
  std::uint64_t pinned_at_limit() const { return pinned_at_limit_; }
  const std::string& trouble() const { return trouble_.sentence(); }

 private:
  TimePoint now() const { return around_.context.now().boot; }
  bool write_files();
  void take_sessions(const SqlResult& sessions);

  const Surroundings& around_;
  SqlSession console_;
  Trouble trouble_;
  bool absent_ = false;  // this node has no pool
  std::map<std::string, std::string> files_;
  bool must_reload_ = false;
  std::vector<std::string> nodes_;  // see Trust
  TimePoint nodes_read_{};
  PoolMode mode_;  // of the files
  std::optional<TimePoint> answered_;
  std::uint64_t pinned_at_limit_ = 0;
  ClientRoute route_;
  std::uint64_t hold_ = 0;
  bool has_only_pinned_ = false;  // in that hold
};

}  // namespace fluxpg::daemon
