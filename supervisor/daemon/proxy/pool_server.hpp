// Does in this node's PostgreSQL what the pools of all nodes need there.
#pragma once

#include <string>

#include "supervisor/daemon/postgres/sql_session.hpp"

namespace fluxpg::daemon {

class PoolServer {
 public:
  explicit PoolServer(const Context& context);

  // On a primary, keeps the role fluxpg_pool able to look up passwords. `version` changes with each
  // definition and each reload of the settings; it is empty on other servers.
  void look(const std::string& version);
  const std::string& trouble() const { return trouble_.sentence(); }

 private:
  const Context& context_;
  SqlSession session_;
  Trouble trouble_;
  std::string version_;  // that was last seen to
  TimePoint failed_at_{};
};

}  // namespace fluxpg::daemon
