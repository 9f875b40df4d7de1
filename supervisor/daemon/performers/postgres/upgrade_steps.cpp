#include "supervisor/daemon/performers/postgres/upgrade_steps.hpp"

#include <fluxpg/contract.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "supervisor/daemon/os/child.hpp"
#include "supervisor/daemon/os/plain_text.hpp"
#include "supervisor/daemon/os/volume/upgrade_files.hpp"

namespace fluxpg::daemon {

namespace {

using supervisor::UpgradeStep;

constexpr std::size_t kMostUpgradeText = 600;  // a bulletin has three such texts
constexpr double kLongestEstimateSeconds = 86'400;

// The agent limits the steps during which clients wait, by the size of the data.
Duration deadline_of(UpgradeStep step) {
  return std::chrono::hours(step == UpgradeStep::kBuild || step == UpgradeStep::kFetch ? 240 : 2);
}

}  // namespace

void UpgradeSteps::describe(supervisor::NodeStatus& status) const {
  if (status.postgres_major == 0 && !has_data_)
    status.add({"creation-failed", status.self_name, missing_version_});
}

void UpgradeSteps::look_at_disk() {
  supervisor::UpgradeDiskSeen disk = read_upgrade_disk(context_.settings);
  has_data_ = !disk.system_id.empty();
  if (running_ > 0)
    disk.progress = plain_text(read_tool_report(FLUXPG_UPGRADE_REPORT).progress, kMostUpgradeText);
  context_.feed(std::move(disk));
}

// The agent asks again if this has no effect.
void UpgradeSteps::handle(const supervisor::SaveUpgradeAttempts& order) {
  const Settings& s = context_.settings;
  saving_.run([data = s.postgres_data_dir, owner = s.patroni_user,
               attempts = order.attempts] { return save_upgrade_attempts(data, owner, attempts); },
              [this](const Done& saved) {
                save_trouble_.set(
                    saved ? "" : "The attempt of the upgrade cannot be noted: " + saved.error());
                look_at_disk();
              });
}

std::string UpgradeSteps::log_file() const {
  return std::filesystem::path(context_.settings.log_file).replace_filename("upgrade.log");
}

void UpgradeSteps::handle(const supervisor::RunUpgradeStep& order) {
  const Settings& s = context_.settings;
  std::vector<std::string> command{"upgrade-database", "step", to_text(order.step),
                                   s.postgres_data_dir};
  if (order.step <= UpgradeStep::kFetch)
    command.push_back(std::to_string(wanted_major(s)));
  if (order.step == UpgradeStep::kFetch)
    command.insert(command.end(), {order.source.address, std::to_string(order.source.port)});
  if (order.step == UpgradeStep::kRetire)
    command.push_back(order.system_id);
  ::unlink(FLUXPG_UPGRADE_REPORT);
  ++running_;
  run_child(context_, {std::move(command), deadline_of(order.step), {}, log_file()},
            [this, step = order.step, began = context_.now().boot](const Done& done) {
              ended(step, began, done);
            });
}

void UpgradeSteps::ended(UpgradeStep step, TimePoint began, const Done& done) {
  --running_;
  ToolReport report = read_tool_report(FLUXPG_UPGRADE_REPORT);
  const std::string error = done ? "" : plain_text(reason(report, done), kMostUpgradeText);
  const std::string took = std::to_string(to_ms(context_.now().boot - began)) + " ms";
  context_.log.write(done ? Level::kInfo : Level::kWarning,
                     std::string("The upgrade's step `") + to_text(step) +
                         (done ? "` took " + took + "." : "` has failed: " + error));
  const auto pause =
      static_cast<int>(std::clamp(report.figures["pause_seconds"], 0.0, kLongestEstimateSeconds));
  context_.feed(supervisor::UpgradeStepEnded{step, error, seconds(pause),
                                             read_upgrade_disk(context_.settings)});
}

std::string UpgradeSteps::reason(const ToolReport& report, const Done& failed) const {
  if (report.conditions.empty() || report.conditions.front().text.empty())
    return failed.error() + " Its output is in " + log_file();
  const std::size_t more = report.conditions.size() - 1;
  return report.conditions.front().text +
         (more == 0 ? "" : " (and " + std::to_string(more) + " more)");
}

}  // namespace fluxpg::daemon
