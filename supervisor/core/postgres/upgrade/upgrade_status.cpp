// What `status` says about the major version and its upgrade.
#include "base/search.hpp"
#include "supervisor/core/postgres/upgrade/upgrade.hpp"

namespace fluxpg::supervisor {

namespace {

std::string upgrade_step_of(const std::string& node, const UpgradeReport& report) {
  switch (report.stage) {
    case UpgradeStage::kNone:
    case UpgradeStage::kChecks:
      return node + " rehearses it (step 1 of 5)";
    case UpgradeStage::kChecked:
      return "the rehearsal on " + node + " has passed";
    case UpgradeStage::kNotes:
    case UpgradeStage::kStops:
      return node + " prepares the pause, and stops (step 2 of 5)";
    case UpgradeStage::kBuilds:
      return node + " converts a copy of the data (step 3 of 5)";
    case UpgradeStage::kCopies:
    case UpgradeStage::kSeals:
    case UpgradeStage::kDecides:
      return (report.second.empty() ? node + " saves" : report.second + " copies") +
             " the result (step 4 of 5)";
    case UpgradeStage::kOpens:
      return node + " starts the new version (step 5 of 5)";
    case UpgradeStage::kReturns:
      break;
  }
  return node + " returns to the old version";
}

// The major of the cluster's database. 0: no node has told it.
std::uint32_t major_of_cluster(const Observation& observed, const UpgradeDiskSeen& disk,
                               const ClusterView& view) {
  if (disk.major != 0 && disk.system_id == observed.view.database())
    return disk.major;
  std::uint32_t major = 0;
  for (const auto& [node, report] : view.parts<UpgradeReport>()) {
    const gossip::NodeInfo* info = observed.info(node);
    if (info != nullptr && info->system_id == observed.view.database())
      major = std::max(major, report->major);
  }
  return major;
}

void tell_of_versions(const UpgradeSettings& settings, const UpgradeDiskSeen& disk,
                      NodeStatus& out) {
  const std::string cluster = "the cluster runs PostgreSQL " + std::to_string(out.postgres_major);
  if (out.postgres_major != 0 && out.postgres_major != disk.major &&
      !contains(settings.carried, out.postgres_major))
    out.add({"other-version", out.self_name,
             cluster + ", which the image of " + out.self_name + " lacks", Severity::kError,
             "cluster"});
  if (settings.wanted_major != 0 && settings.wanted_major < out.postgres_major) {
    const std::string text = "POSTGRES_VERSION=" + std::to_string(settings.wanted_major) +
                             " has no effect, because " + cluster;
    out.add({"variable-unused", out.self_name, text, Severity::kWarning, "POSTGRES_VERSION"});
  }
}

// One line explains the pause better than its many symptoms.
void tell_of_pause(const std::string& wanted, NodeStatus& out) {
  for (const Code code : std::initializer_list<Code>{
           "primary-sick", "cannot-commit", "commits-wait", "one-disk", "patroni-down",
           "no-primary", "not-confirming", "standby-fails", "standby-stuck", "port-fails"})
    out.withdraw(code);
  out.add({"upgrading", "", "writes pause for the upgrade to " + wanted});
}

}  // namespace

void Upgrade::describe(const Now& now, const Observation& observed,
                       const record::PatroniCluster& cluster, NodeStatus& out) const {
  const UpgradeSettings& settings = observed.config.upgrade;
  out.postgres_major = major_of_cluster(observed, state_.disk, *view_);
  tell_of_versions(settings, state_.disk, out);
  if (!trouble_.empty())
    out.add({"upgrade-failed", out.self_name,
             out.self_name + " cannot end its part of the upgrade: " + trouble_});
  if (is_outdated(observed) || pauses_cluster())
    out.withdraw("other-database");
  if (is_outdated(observed) && !pauses_cluster()) {
    out.withdraw("patroni-down");
    out.add({"upgrading", out.self_name,
             out.self_name + " has the data from before the upgrade, and will clone the primary"});
  }

  const auto leading = leading_attempt(*view_);
  if (!leading && (out.postgres_major == 0 || settings.wanted_major <= out.postgres_major))
    return;
  out.upgrade = {!leading ? settings.wanted_major : leading->report.wanted_major, stage(), "", ""};
  const std::string wanted = "PostgreSQL " + std::to_string(out.upgrade->to);
  std::string progress, refusal;
  for (const auto& [node, report] : view_->parts<UpgradeReport>()) {
    if (!report->progress.empty())
      progress = ": " + report->progress;
    if (!report->refusal.empty())
      refusal = report->refusal;
  }
  if (!refusal.empty())
    out.warn("upgrade-refused", "", "the upgrade to " + wanted + " does not begin: " + refusal);
  if (pauses_cluster())
    tell_of_pause(wanted, out);

  if (leading) {
    out.upgrade->second = leading->report.second;
    out.upgrade->step = "upgrading to " + wanted + ": " +
                        upgrade_step_of(observed.name_of(leading->node), leading->report);
    out.doing.push_back({out.upgrade->step + progress, ""});
  } else if (state_.attempts.needs_person()) {
    const std::string why =
        state_.attempts.failure.empty() ? "the primary was interrupted" : state_.attempts.failure;
    out.warn("upgrade-failed", "",
             "the upgrade to " + wanted + " was given up, and the cluster stays on " +
                 std::to_string(out.postgres_major) + ": " + why);
  } else if (refusal.empty()) {
    const std::string obstacle = obstacle_to_upgrade(now, observed, cluster, *view_);
    out.doing.push_back({"upgrading to " + wanted, obstacle.empty() ? "the primary" : obstacle});
  }
}

}  // namespace fluxpg::supervisor
