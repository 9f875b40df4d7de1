// Keeps PgBouncer running and within this node's share of PostgreSQL's sessions.
#pragma once

#include "supervisor/daemon/routing/pool_rules.hpp"
#include "supervisor/daemon/service/service.hpp"
#include "supervisor/daemon/service/sql_session.hpp"

namespace fluxpg::runtime {

class PoolProcess {
 public:
  explicit PoolProcess(const Surroundings& around);
  void look(std::uint64_t budget, bool primary_has_no_pool);
  // Closes each session when its transaction ends. HAProxy lets the new ones wait. PgBouncer's own PAUSE would outlast a dead daemon, and
  // takes a login that it interrupts for a failed server.
  void drain(bool wanted);
  const std::string& trouble() const { return trouble_.sentence(); }

 private:
  bool write_files(bool local_logins);
  void take_pools(const SqlResult& pools);
  void set_limits();

  const Surroundings& around_;
  SqlSession console_;
  Trouble trouble_;
  bool absent_ = false;               // this node has no pool
  std::optional<bool> local_logins_;  // of the files; nullopt: not written yet
  std::uint64_t budget_ = 1;
  bool drain_ = false;
  std::vector<std::uint64_t> sessions_;
  std::map<std::string, std::uint64_t> limits_;  // that PgBouncer has
  TimePoint answered_;
};

}  // namespace fluxpg::runtime
