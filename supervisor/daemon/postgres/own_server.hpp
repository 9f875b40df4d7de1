// Notices within milliseconds that this node's PostgreSQL stops or is promoted.
#pragma once

#include <functional>

#include "supervisor/daemon/postgres/sql_session.hpp"
#include "supervisor/daemon/proxy/route_rules.hpp"

namespace fluxpg::runtime {

class OwnServer {
 public:
  OwnServer(const Context& context, std::function<void()> changed);
  ServerState state() const { return state_; }
  std::uint64_t max_connections() const { return max_connections_; }
  // Of a primary; otherwise 0 and empty. The first is RouteReport::changes. The second also changes when the settings are read again.
  std::uint64_t changes() const { return state_ == ServerState::kPrimary ? changes_ : 0; }
  std::string version() const { return state_ == ServerState::kPrimary ? std::to_string(changes_) + " " + settings_read_ : ""; }

  // Asks now. With `hurry` it goes on asking, until a call without it.
  void look(bool hurry);
  // Ends the sessions of the read port that are between two transactions, so that their clients connect to a better server.
  void end_idle_readers();

 private:
  void take(const SqlResult& result);
  void become(ServerState state);

  const Context& context_;
  std::function<void()> changed_;
  SqlSession session_;
  ServerState state_ = ServerState::kUnknown;
  std::uint64_t max_connections_ = 0;
  std::uint64_t changes_ = 0;
  std::string settings_read_;
  bool hurry_ = false;
  bool asking_ = false;
};

}  // namespace fluxpg::runtime
