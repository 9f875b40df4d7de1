// Recognises damage to the daemon's own files, sets them aside, and keeps the list of this node's
// repairs.
#pragma once

#include <fluxpg/contract.h>

#include <memory>
#include <string>
#include <vector>

#include "base/signing.hpp"
#include "supervisor/daemon/config/config.hpp"
#include "supervisor/daemon/os/files.hpp"

namespace fluxpg::daemon {

// Where a damaged database is kept, inside its data directory. That is a mount point, so a rename
// cannot leave it.
constexpr const char* kOldCopyDirectory = "/" FLUXPG_SET_ASIDE;
// In that directory: what only an operator deletes.
constexpr const char* kKeptForGood = "own-commits";
// That folder; empty if it holds nothing.
std::string own_commits_kept(const std::string& postgres_data_dir);
// When the newest database that may be deleted was set aside, by this daemon or by Patroni.
std::optional<WallPoint> newest_old_copy(const std::string& data_dir);
// The paths of the databases that a repair has set aside, and that may be deleted.
std::vector<std::string> old_copies(const std::string& data_dir);
// When a major upgrade set the old version's data aside. nullopt: there is none.
std::optional<WallPoint> old_version_since(const std::string& data_dir);

// Why this node cannot be the one that it was. Empty if it can, and also if a file is unreadable,
// newer or of another app.
std::string damage_of_own_files(const Settings& settings);
// A key for this process only, with which such a node can ask the others and answer `status`.
Expected<std::unique_ptr<Signing>, std::string> temporary_identity(const Settings& settings);
// Appends `suffix` to the names of etcd's data, the key and the state. etcd must be stopped. What a
// crash in between leaves is damage again.
Done set_membership_aside(const Settings& settings, const std::string& suffix);

enum class Repaired : std::uint8_t {
  kMembership,
  kDatabase
};
std::vector<WallPoint> read_repairs(const Settings& settings, Repaired part);
Done note_repair(const Settings& settings, Repaired part, WallPoint now);
// From the moment at which the old data is out of the way, until the new data has worked.
bool is_on_trial(const Settings& settings, Repaired part);
void set_on_trial(const Settings& settings, Repaired part, bool on_trial);

}  // namespace fluxpg::daemon
