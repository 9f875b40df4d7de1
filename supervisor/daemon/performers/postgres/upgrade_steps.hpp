// Runs the steps of a major upgrade, and tells the agent what they have left on the disk.
#pragma once

#include "supervisor/core/interface/status.hpp"
#include "supervisor/daemon/clients/tool_report.hpp"
#include "supervisor/daemon/os/background_task.hpp"
#include "supervisor/daemon/os/files.hpp"
#include "supervisor/daemon/os/volume/majors.hpp"

namespace fluxpg::daemon {

class UpgradeSteps {
 public:
  explicit UpgradeSteps(const Context& context) : context_(context) {}

  void handle(const supervisor::RunUpgradeStep& order);
  void handle(const supervisor::SaveUpgradeAttempts& order);
  // Call it once a second.
  void look_at_disk();
  void describe(supervisor::NodeStatus& status) const;

 private:
  std::string log_file() const;
  void ended(supervisor::UpgradeStep step, TimePoint began, const Done& done);
  std::string reason(const ToolReport& report, const Done& failed) const;

  const Context& context_;
  const std::string missing_version_ = missing_wanted_version(context_.settings);
  BackgroundTask saving_{context_.timers};
  Trouble save_trouble_{context_.log, "The attempt of the upgrade is noted."};
  int running_ = 0;  // steps
  bool has_data_ = true;
};

}  // namespace fluxpg::daemon
