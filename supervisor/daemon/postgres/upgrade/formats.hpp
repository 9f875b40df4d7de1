// The files and the bulletin of a major upgrade.
#pragma once

#include <optional>
#include <string>

#include "gossip/core/member.hpp"
#include "supervisor/core/interface/upgrade.hpp"
#include "supervisor/daemon/config/config.hpp"
#include "supervisor/daemon/os/files.hpp"

namespace fluxpg::daemon {

supervisor::UpgradeDiskSeen read_upgrade_disk(const Settings& settings);
// `owner` is PostgreSQL's user.
Done save_upgrade_attempts(const std::string& data_dir, const std::string& owner,
                           const supervisor::UpgradeAttempts& attempts);
// nullopt: no upgrade has made this database.
std::optional<gossip::Predecessor> read_predecessor(const std::string& data_dir);

std::string to_bulletin(const supervisor::UpgradeReport& report);
std::optional<supervisor::UpgradeReport> upgrade_report_from(const std::string& bulletin);

}  // namespace fluxpg::daemon
