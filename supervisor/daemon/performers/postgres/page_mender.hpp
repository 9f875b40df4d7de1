// Mends what PostgreSQL can make again: a map on this node, and on the primary an index. Every node
// gets the new index through the WAL.
#pragma once

#include <optional>

#include "supervisor/daemon/clients/sql_session.hpp"
#include "supervisor/daemon/os/background_task.hpp"

namespace fluxpg::daemon {

class PageMender {
 public:
  explicit PageMender(const Context& context) : context_(context) {}
  void handle(const supervisor::ClearMap& order);
  void handle(const supervisor::RebuildIndex& order);

 private:
  void rebuild(const std::vector<std::string>& index);
  void drop_leftovers(const std::string& index, const std::function<void()>& done);
  void end_rebuild();

  const Context& context_;
  BackgroundQueue maps_{context_};
  std::optional<SqlSession> session_;
};

}  // namespace fluxpg::daemon
