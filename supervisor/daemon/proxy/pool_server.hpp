// Does in this node's PostgreSQL what the pools of all nodes need there.
#pragma once

#include <functional>
#include <string>

#include "supervisor/daemon/postgres/sql_session.hpp"

namespace fluxpg::runtime {

class PoolServer {
 public:
  // `changed` is called when settings() has changed.
  PoolServer(const Context& context, std::function<void()> changed);

  // On a primary, keeps the role fluxpg_pool able to look up passwords. `version` changes with each definition and each reload of the
  // settings; it is empty on other servers.
  void look(const std::string& version);
  // A digest of the settings with which a session begins; empty: not known.
  const std::string& settings() const { return settings_; }
  const std::string& trouble() const { return trouble_.sentence(); }

 private:
  const Context& context_;
  std::function<void()> changed_;
  SqlSession session_;
  Trouble trouble_;
  std::string version_;  // that was last seen to
  TimePoint failed_at_{};
  std::string settings_;
};

}  // namespace fluxpg::runtime
