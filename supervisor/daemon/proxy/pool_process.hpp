// Keeps PgBouncer running, within this node's share of PostgreSQL's sessions, and up to date with the database.
#pragma once

#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/postgres/sql_session.hpp"
#include "supervisor/daemon/proxy/pool_rules.hpp"
#include "supervisor/daemon/proxy/route_rules.hpp"

namespace fluxpg::runtime {

class PoolProcess {
 public:
  explicit PoolProcess(const Surroundings& around);
  void look(std::uint64_t budget, bool older_nodes);
  // `primary` is its report, if there is one. During a hold, each session closes when its transaction ends, and HAProxy lets the new ones
  // wait. PgBouncer's own PAUSE would outlast a dead daemon, and takes a login that it interrupts for a failed server.
  void follow(ClientRoute::Mode mode, const RouteReport& primary);
  // Ends the clients that come from these ADDRESS:PORT.
  void end_clients(const std::set<std::string>& peers);
  const std::string& trouble() const { return trouble_.sentence(); }

 private:
  TimePoint now() const { return around_.context.now().boot; }
  bool write_files(bool older_nodes);
  void reload();
  void take_pools(const SqlResult& pools);
  void set_limits();
  void renew_sessions();

  const Surroundings& around_;
  SqlSession console_;
  Trouble trouble_;
  bool absent_ = false;  // this node has no pool
  std::map<std::string, std::string> files_;
  std::vector<std::string> nodes_;  // see Trust
  TimePoint nodes_read_{};
  std::optional<bool> older_nodes_;  // of the files
  std::uint64_t budget_ = 1;
  ClientRoute::Mode mode_ = ClientRoute::Mode::kCheck;
  std::vector<std::uint64_t> sessions_;
  std::map<std::string, std::uint64_t> limits_;  // that PgBouncer has
  TimePoint answered_{};
  TimePoint databases_read_{};

  RouteReport database_;        // as the primary last described it
  bool outdated_ = false;       // the sessions are older than that
  bool other_look_up_ = false;  // the files have one, so a reload would renew the sessions
  bool renewing_ = false;
  TimePoint renewal_began_{};
};

}  // namespace fluxpg::runtime
