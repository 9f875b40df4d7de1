#include "supervisor/daemon/os/volume/damaged_files.hpp"

#include <sys/stat.h>

#include <filesystem>
#include <sstream>

#include "gossip/net/keys.hpp"
#include "supervisor/core/interface/damage.hpp"
#include "supervisor/daemon/os/disk.hpp"
#include "supervisor/daemon/os/state_file.hpp"

namespace fluxpg::daemon {

namespace {

std::string repairs_file(const Settings& settings, Repaired part) {
  return settings.data_dir +
         (part == Repaired::kMembership ? "/membership-repairs" : "/database-repairs");
}

}  // namespace

std::string damage_of_own_files(const Settings& settings) {
  const std::string state_path = settings.data_dir + "/state.json";
  const std::string key_path = settings.data_dir + "/identity.key";
  const auto state = load_state(state_path, settings.app);
  if (!state) {
    const auto text = read_file(state_path);
    const std::string damage = text ? state_damage(*text, settings.app) : "";
    return damage.empty() ? "" : state_path + " " + damage;
  }
  if (is_absent(key_path))
    return state->member() || has_etcd_data(settings.etcd_data_dir).value_or(false)
               ? key_path + " is missing"
               : "";
  if (!read_file(key_path))
    return "";
  const auto identity = net::load_or_create_identity(key_path);
  if (!identity)
    return key_path + " does not contain a key";
  // Any 64 digits are a key, so a changed digit shows only here.
  for (const supervisor::KnownVoter& voter : state->voters()) {
    if (voter.member == state->member() && voter.node && voter.node != (*identity)->id())
      return key_path + " is not this member's key";
  }
  return "";
}

Expected<std::unique_ptr<Signing>, std::string> temporary_identity(const Settings& settings) {
  const std::string path = settings.status_socket + ".key";
  auto identity = net::load_or_create_identity(path);
  std::error_code ignored;
  std::filesystem::remove(path, ignored);
  return identity;
}

Done set_membership_aside(const Settings& settings, const std::string& suffix) {
  const std::string state_path = settings.data_dir + "/state.json";
  supervisor::NodeState next;
  next.app = settings.app;
  if (const auto old = load_state(state_path, settings.app)) {
    next.life = supervisor::life::Unattached{old->cluster()};
    next.peers = old->peers;
    next.clones_postgres = old->clones_postgres;
    next.must_compare_wal = old->must_compare_wal;
    if (old->left())
      next.leave = old->leave;
  }
  for (const std::string& path : {settings.etcd_data_dir, settings.data_dir + "/identity.key"}) {
    if (is_absent(path))
      continue;
    if (auto renamed = rename_durably(path, path + suffix); !renamed)
      return renamed;
  }
  if (const auto text = read_file(state_path)) {
    if (auto kept = write_atomically(state_path + suffix, *text, 0600); !kept)
      return kept;
  }
  return save_state(state_path, next);
}

// Each line is a unix time in seconds. Damage to this file only shortens a wait.
std::vector<WallPoint> read_repairs(const Settings& settings, Repaired part) {
  std::istringstream lines(read_file(repairs_file(settings, part)).value_or(""));
  std::vector<WallPoint> repairs;
  for (std::uint32_t at = 0; lines >> at;)
    repairs.emplace_back(seconds(at));
  return repairs;
}

Done note_repair(const Settings& settings, Repaired part, WallPoint now) {
  std::vector<WallPoint> repairs = read_repairs(settings, part);
  repairs.push_back(now);
  std::string text;
  for (const WallPoint at : repairs) {
    if (now - at < supervisor::kRepairsCountFor)
      text += std::to_string(unix_ms(at) / 1000) + "\n";
  }
  return write_atomically(repairs_file(settings, part), text, 0600);
}

bool is_on_trial(const Settings& settings, Repaired part) {
  return !is_absent(repairs_file(settings, part) + ".on-trial");
}

// A failure only allows one more repair.
void set_on_trial(const Settings& settings, Repaired part, bool on_trial) {
  const std::string mark = repairs_file(settings, part) + ".on-trial";
  std::error_code ignored;
  if (on_trial) {
    (void)write_atomically(mark, "", 0600);
  } else {
    std::filesystem::remove(mark, ignored);
  }
}

std::string own_commits_kept(const std::string& postgres_data_dir) {
  const std::string folder = postgres_data_dir + kOldCopyDirectory + "/" + kKeptForGood;
  std::error_code error;
  return std::filesystem::is_empty(folder, error) || error ? "" : folder;
}

std::vector<std::string> old_copies(const std::string& data_dir) {
  const std::filesystem::path data(data_dir);
  std::vector<std::string> copies;
  each_entry(data_dir + kOldCopyDirectory, [&](const std::filesystem::path& copy) {
    const bool is_of_upgrade =
        copy == data / FLUXPG_UPGRADE || copy == data / FLUXPG_BEFORE_UPGRADE;
    if (copy.filename() != kKeptForGood && !is_of_upgrade && copy != data / FLUXPG_DUMPS)
      copies.push_back(copy);
  });
  return copies;
}

namespace {

std::optional<WallPoint> last_changed(const std::string& path) {
  struct stat found {};
  if (::lstat(path.c_str(), &found) != 0)
    return std::nullopt;
  return WallPoint(seconds(found.st_mtime));
}

}  // namespace

std::optional<WallPoint> newest_old_copy(const std::string& data_dir) {
  std::optional<WallPoint> newest;
  for (const std::string& copy : old_copies(data_dir))
    newest = std::max(newest, last_changed(copy));
  return newest;
}

std::optional<WallPoint> old_version_since(const std::string& data_dir) {
  return last_changed(data_dir + "/" FLUXPG_BEFORE_UPGRADE);
}

}  // namespace fluxpg::daemon
