// The files of a major upgrade.
#pragma once

#include <optional>
#include <string>

#include "gossip/core/member.hpp"
#include "supervisor/core/interface/upgrade.hpp"
#include "supervisor/daemon/config/config.hpp"
#include "supervisor/daemon/os/files.hpp"

namespace fluxpg::supervisor {

// They have the same JSON in their file and in a node's report.
template <class Json>
void to_json(Json& json, const UpgradeAttempts& attempts) {
  json = {{"database", attempts.database},
          {"begun", attempts.begun},
          {"excused", attempts.excused},
          {"failure", attempts.failure}};
}

template <class Json>
void from_json(const Json& json, UpgradeAttempts& attempts) {
  const UpgradeAttempts none;
  attempts.database = json.value("database", none.database);
  attempts.begun = json.value("begun", none.begun);
  attempts.excused = json.value("excused", none.excused);
  attempts.failure = json.value("failure", none.failure);
}

}  // namespace fluxpg::supervisor

namespace fluxpg::daemon {

supervisor::UpgradeDiskSeen read_upgrade_disk(const Settings& settings);
// `owner` is PostgreSQL's user.
Done save_upgrade_attempts(const std::string& data_dir, const std::string& owner,
                           const supervisor::UpgradeAttempts& attempts);
// nullopt: no upgrade has made this database.
std::optional<gossip::Predecessor> read_predecessor(const std::string& data_dir);

}  // namespace fluxpg::daemon
