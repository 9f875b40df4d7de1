#include "supervisor/daemon/os/contents/contents.hpp"

#include <fluxpg/contract.h>

#include <algorithm>
#include <array>
#include <filesystem>

namespace fluxpg::daemon {

namespace {

// A folder `base` or `global` alone may be a user's own.
constexpr std::array kPartsOfDatabase = {"PG_VERSION", "pg_wal", "backup_label", "base/1",
                                         "global/pg_filenode.map"};

// Throws if a file can be neither found nor ruled out.
Contents classify(const std::filesystem::path& data) {
  const auto has = [&data](const char* name) {
    return std::filesystem::exists(std::filesystem::symlink_status(data / name));
  };
  if (has(FLUXPG_UPGRADE_SWITCHING))
    return Contents::kSwitching;
  if (has(FLUXPG_UNFINISHED))
    return Contents::kUnfinished;
  // pg_basebackup renames its manifest last. The label goes when PostgreSQL first starts.
  if (has("backup_manifest.tmp") && has("backup_label"))
    return Contents::kPartial;
  if (has("global/pg_control"))
    return has("PG_VERSION") ? Contents::kComplete : Contents::kDamaged;
  if (std::ranges::any_of(kPartsOfDatabase, has))
    return Contents::kPartial;
  // This fails for a file in place of the directory, and for a link to a volume that is missing.
  if (std::filesystem::exists(std::filesystem::symlink_status(data)))
    const std::filesystem::directory_iterator listing(data);
  return Contents::kNothing;
}

}  // namespace

Expected<Contents, std::string> contents_of(const std::string& data_dir) {
  try {
    return classify(data_dir);
  } catch (const std::filesystem::filesystem_error& error) {
    return unexpected(error.path1().string() + " cannot be read: " + error.code().message() + ".");
  }
}

}  // namespace fluxpg::daemon
