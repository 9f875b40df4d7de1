// Tells the agent whether PostgreSQL keeps clients out for the first set-up, and what the set-up's
// files contain now.
#pragma once

#include "supervisor/daemon/clients/database_setup.hpp"
#include "supervisor/daemon/probes/probe.hpp"

namespace fluxpg::daemon {

class SetupWatch {
 public:
  explicit SetupWatch(const ProbeContext& around) : around_(around) {}
  // Call it once a second.
  void look();
  void read_files();

 private:
  void name_ignored_files();

  const ProbeContext& around_;
  SqlSession session_{around_.context};
  std::vector<supervisor::SetupStep> found_ = setup_steps(around_.context.settings);  // last time
  supervisor::SetupSeen seen_{.steps = found_};
  // The OwnServer::version() at which the database was found open.
  std::optional<std::string> open_at_;
  TimePoint changed_at_{};
  bool has_named_ = false;
};

}  // namespace fluxpg::daemon
