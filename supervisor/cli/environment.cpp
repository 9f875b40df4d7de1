#include "supervisor/cli/environment.hpp"

#include <fluxpg/contract.h>
#include <unistd.h>

#include "supervisor/daemon/config/kept_secrets.hpp"
#include "supervisor/daemon/config/spelling.hpp"
#include "supervisor/daemon/config/variables.hpp"
#include "supervisor/daemon/os/files.hpp"

namespace fluxpg::cli {

namespace {

constexpr const char* kSettingsOfImage = FLUXPG_DAEMON_CONFIG;

daemon::Environment own_environment() {
  return daemon::environment_of(daemon::clean_own_environment());
}

}  // namespace

std::string credential_fault() {
  for (const char* name :
       {"CLUSTER_READER_KEY", "CLUSTER_SECRET", "POSTGRES_REPLICATION_PASSWORD"}) {
    const auto value = daemon::read_variable(name, own_environment());
    if (!value)
      return value.error();
    if (!value->empty())
      break;
  }
  return "";
}

std::string settings_fault() {
  if (::access(kSettingsOfImage, R_OK) != 0)
    return "";
  const auto loaded = daemon::load_settings(kSettingsOfImage, own_environment());
  return loaded ? "" : loaded.error();
}

std::vector<std::string> secrets_of_password(const std::string& password) {
  auto loaded = daemon::load_settings(kSettingsOfImage, own_environment());
  if (!loaded)
    return {password};
  continue_with(read_kept_secrets(loaded->settings), loaded->settings);
  return loaded->settings.secrets;
}

// database/tools/fluxpg/data_directory.py writes that file. It may refuse PGDATA.
std::string data_directory_in_use() {
  const std::string noted =
      daemon::spelling::trimmed(daemon::read_file(FLUXPG_DATA_DIRECTORY_IN_USE).value_or(""));
  return noted.empty() ? FLUXPG_DATA_VOLUME : noted;
}

}  // namespace fluxpg::cli
