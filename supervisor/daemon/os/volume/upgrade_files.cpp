#include "supervisor/daemon/os/volume/upgrade_files.hpp"

#include <fluxpg/contract.h>
#include <sys/stat.h>
#include <unistd.h>

#include <nlohmann/json.hpp>

#include "supervisor/daemon/os/disk.hpp"
#include "supervisor/daemon/os/json.hpp"
#include "supervisor/daemon/os/volume/majors.hpp"

namespace fluxpg::gossip {
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Predecessor, system_id, timeline)
}  // namespace fluxpg::gossip

namespace fluxpg::daemon {

namespace {

bool is_system_id(const std::string& text) {
  return number_from_decimal(text).value_or(0) != 0;
}

// The tools work in these folders as PostgreSQL's user.
bool make_folder_for(const std::string& owner, const std::string& folder) {
  if (::mkdir(folder.c_str(), 0700) != 0 && errno != EEXIST)
    return false;
  const auto user = user_named(owner);
  return ::geteuid() != 0 || !user || ::lchown(folder.c_str(), user->id, user->group) == 0;
}

}  // namespace

supervisor::UpgradeDiskSeen read_upgrade_disk(const Settings& settings) {
  const std::string data = settings.postgres_data_dir + "/";
  supervisor::UpgradeDiskSeen disk;
  disk.has_work = is_there(data + FLUXPG_UPGRADE_WORK);
  if (disk.has_work) {
    const std::string text = read_file(data + FLUXPG_UPGRADE_READY).value_or("");
    const std::string ready = text.substr(0, text.find('\n'));
    if (is_system_id(ready))
      disk.ready = ready;
    disk.switching = is_there(data + FLUXPG_UPGRADE_SWITCHING);
  }
  disk.system_id = postgres_system_id(settings.postgres_data_dir);
  if (!disk.system_id.empty())
    disk.major = major_of_data(settings);
  if (const auto text = read_file(data + FLUXPG_UPGRADE_ATTEMPTS))
    disk.attempts = value_from_json<nlohmann::json, supervisor::UpgradeAttempts>(*text).value_or(
        supervisor::UpgradeAttempts{});
  return disk;
}

Done save_upgrade_attempts(const std::string& data_dir, const std::string& owner,
                           const supervisor::UpgradeAttempts& attempts) {
  for (const std::string& folder :
       {data_dir + "/" FLUXPG_SET_ASIDE, data_dir + "/" FLUXPG_UPGRADE}) {
    if (!make_folder_for(owner, folder))
      return unexpected(folder + " cannot be made.");
  }
  return write_atomically(data_dir + "/" FLUXPG_UPGRADE_ATTEMPTS,
                          ascii_json(nlohmann::json(attempts)), 0644);
}

std::optional<gossip::Predecessor> read_predecessor(const std::string& data_dir) {
  const auto text = read_file(data_dir + "/" FLUXPG_UPGRADED);
  auto found = text ? value_from_json<nlohmann::json, gossip::Predecessor>(*text) : std::nullopt;
  return found && is_system_id(found->system_id) ? found : std::nullopt;
}

}  // namespace fluxpg::daemon
