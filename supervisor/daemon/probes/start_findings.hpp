// What is wrong with this node's image, variables or volume from its start on.
#pragma once

#include "supervisor/core/interface/status.hpp"
#include "supervisor/daemon/os/context.hpp"

namespace fluxpg::daemon {

class StartFindings {
 public:
  explicit StartFindings(const Context& context);
  void describe(supervisor::NodeStatus& status) const;

 private:
  void find_unused_variables(const Settings& settings);

  std::vector<supervisor::Problem> found_;  // without the node
};

// By DUMPS or BACKUP_ENABLED; nullopt: neither decides.
std::optional<bool> dumps_are_wanted(const Settings& settings);

}  // namespace fluxpg::daemon
