// On the primary, rebuilds the indexes in which any node has found a damaged page. Every node then
// gets a new file through the WAL.
#pragma once

#include <optional>
#include <set>

#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/postgres/sql_session.hpp"

namespace fluxpg::daemon::health {

using supervisor::health::Report;

class IndexRebuilder {
 public:
  explicit IndexRebuilder(const Surroundings& around) : around_(around) {}
  // Call it once a second, with this node's report.
  void look(const Report& own);
  bool is_busy() const { return session_.has_value(); }

 private:
  void rebuild(const std::vector<std::string>& index);
  void drop_leftovers(const std::string& index, const std::function<void()>& done);

  const Surroundings& around_;
  std::optional<SqlSession> session_;
  std::set<std::string> tried_;  // the files that are still asked for
};

}  // namespace fluxpg::daemon::health
