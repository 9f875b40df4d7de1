// Shows what the backups report, and what the tools have found at the container's start.
#include <fluxpg/contract.h>

#include <algorithm>

#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/os/tool_report.hpp"

namespace fluxpg::daemon {

namespace {

class ToolsService : public Service {
 public:
  explicit ToolsService(const Context& context) : backups_(read_tool_report(FLUXPG_BACKUP_REPORT)) {
    for (const char* file : {FLUXPG_BACKUP_KEY_REPORT, FLUXPG_DATA_DIRECTORY_REPORT}) {
      for (const supervisor::Problem& found : read_tool_report(file).conditions) {
        of_start_.conditions.push_back(found);
        context.log.write(Level::kWarning, found.text);
      }
    }
  }

  void look(const supervisor::NodeStatus&) override {
    backups_ = read_tool_report(FLUXPG_BACKUP_REPORT);
  }

  void describe(supervisor::NodeStatus& status) const override {
    of_start_.add_conditions(status, status.self_name);
    backups_.add_conditions(status);
    status.backups = backups_.summary;
    status.backup_figures = backups_.figures;
    // The report is seconds old, and the repository stops giving out the latest state as soon as an
    // upgrade begins.
    const bool is_upgraded =
        status.upgrade && status.upgrade->stage >= supervisor::UpgradeStage::kNotes;
    const bool is_of_other = !backups_.database.empty() && !status.system_id.empty() &&
                             backups_.database != status.system_id;
    if (!status.backups.empty() && (is_upgraded || is_of_other)) {
      status.backups =
          "the backups reach only the time before the upgrade, until the first one after it is "
          "complete";
      status.backup_figures.erase("at_risk");
    }
    const auto errors = std::ranges::count(backups_.conditions, supervisor::Severity::kError,
                                           &supervisor::Problem::severity);
    if (!status.backups.empty())
      status.backup_figures["problems"] = static_cast<double>(errors);
  }

 private:
  ToolReport backups_, of_start_;
};

}  // namespace

std::unique_ptr<Service> make_tools(const Surroundings& around) {
  return std::make_unique<ToolsService>(around.context);
}

}  // namespace fluxpg::daemon
