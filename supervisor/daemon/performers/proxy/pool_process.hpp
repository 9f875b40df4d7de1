// Keeps PgBouncer running, within this node's share of PostgreSQL's sessions, and away from a
// primary that stops.
#pragma once

#include "supervisor/daemon/clients/sql_session.hpp"
#include "supervisor/daemon/clients/supervisord.hpp"
#include "supervisor/daemon/os/node_files.hpp"
#include "supervisor/daemon/performers/proxy/pool_files.hpp"

namespace fluxpg::daemon {

using supervisor::ClientRoute;

// True if the sessions that a pool has opened by the route `before` may lead to the wrong server.
bool leaves_primary(const ClientRoute& before, const ClientRoute& now);

class PoolProcess {
 public:
  PoolProcess(const Context& context, ProcessControl& control, const Self& self);
  // Call it once a second. The agent gets a PoolSeen.
  void keep_running(const supervisor::RunPool& mode);
  void follow(const ClientRoute& route);
  // Closes each session when its transaction ends, once for each hold. HAProxy must already let the
  // new ones wait. PgBouncer's own PAUSE would outlast a dead daemon. `open` sessions were left a
  // moment ago. True once only pinned ones are: the server's stop ends them all at once, so that no
  // lock passes to a client that waits for it.
  bool drain(std::uint64_t hold, std::uint64_t open);
  // Ends the clients that come from these ADDRESS:PORT.
  void end_clients(const std::set<std::string>& peers);
  // Ends the session of the primary that has this name, OWN_PORT-ADDRESS:PORT. Its client gets an
  // error.
  void end_session(const std::string& connection);

  const std::string& trouble() const { return trouble_.sentence(); }

 private:
  TimePoint now() const { return context_.now().boot; }
  bool write_files();
  void take_sessions(const SqlResult& sessions);

  const Context& context_;
  ProcessControl& control_;
  const Self& self_;
  SqlSession console_;
  Trouble trouble_;
  bool absent_ = false;  // this node has no pool
  std::map<std::string, std::string> files_;
  bool must_reload_ = false;
  std::vector<std::string> nodes_;  // see Trust
  TimePoint nodes_read_{};
  supervisor::RunPool mode_;  // of the files
  std::optional<TimePoint> answered_;
  ClientRoute route_;
  std::uint64_t hold_ = 0;
  bool has_only_pinned_ = false;  // in that hold
};

}  // namespace fluxpg::daemon
