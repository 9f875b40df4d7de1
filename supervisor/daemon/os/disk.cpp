#include "supervisor/daemon/os/disk.hpp"

#include <fluxpg/contract.h>
#include <sys/statvfs.h>

#include <cstdint>
#include <cstring>
#include <filesystem>

#include "supervisor/daemon/os/contents/contents.hpp"
#include "supervisor/daemon/os/files.hpp"

namespace fluxpg::daemon {

namespace fs = std::filesystem;

// A failed join leaves member/snap without a log, which is no data. `0.tmp` is a file that etcd
// prepares for later.
Expected<bool, std::string> has_etcd_data(const std::string& data_dir) {
  const std::string log = data_dir + "/member/wal";
  bool has_log = false;
  const std::error_code error = try_each_entry(log, [&has_log](const DirectoryEntry& entry) {
    has_log = has_log || entry.path().extension() == ".wal";
  });
  if (!has_log && error && error != std::errc::no_such_file_or_directory)
    return unexpected(log + " cannot be read: " + error.message() + ".");
  return has_log;
}

Expected<bool, std::string> has_postgres_data(const std::string& data_dir) {
  return contents_of(data_dir).transform([](Contents contents) {
    return contents != Contents::kNothing && contents != Contents::kUnfinished;
  });
}

bool lacks_parts(const std::string& data_dir) {
  const auto contents = contents_of(data_dir);
  return contents == Contents::kPartial || contents == Contents::kDamaged;
}

bool is_half_rewound(const std::string& data_dir) {
  std::error_code error;
  return fs::file_size(data_dir + "/" FLUXPG_REWIND_MARK, error) == 0;
}

Aside set_aside(const std::string& data_dir) {
  Aside aside;
  const fs::path path(data_dir);
  const std::string prefix = path.filename().string() + ".set-aside-";
  each_entry(path.parent_path(), [&](const DirectoryEntry& entry) {
    if (!entry.path().filename().string().starts_with(prefix))
      return;
    ++aside.directories;
    std::error_code lost;  // a file may be deleted at this moment
    for (fs::recursive_directory_iterator file(entry, lost), last; !lost && file != last;
         file.increment(lost)) {
      std::error_code gone;
      if (const auto size = file->is_regular_file(gone) ? file->file_size(gone) : 0; !gone)
        aside.bytes += size;
    }
  });
  return aside;
}

std::optional<supervisor::Volume> volume_of(const std::string& directory) {
  struct statvfs found {};
  if (::statvfs(directory.c_str(), &found) != 0)
    return std::nullopt;
  return supervisor::Volume{directory, std::uint64_t{found.f_bavail} * found.f_frsize,
                            std::uint64_t{found.f_blocks} * found.f_frsize};
}

std::string postgres_version(const std::string& data_dir) {
  const std::string version = read_file(data_dir + "/PG_VERSION", 64).value_or("");
  const std::string line = version.substr(0, version.find('\n'));
  return line.size() <= 3 && line.find_first_not_of("0123456789.") == std::string::npos ? line : "";
}

std::string postgres_system_id(const std::string& data_dir) {
  const auto control = read_file(data_dir + "/global/pg_control", 64 * 1024);
  std::uint64_t id = 0;
  if (!control || control->size() < sizeof(id))
    return "";
  const auto contents = contents_of(data_dir);
  if (contents == Contents::kUnfinished || contents == Contents::kSwitching)
    return "";
  std::memcpy(&id, control->data(), sizeof(id));  // in the byte order of the machine
  return id == 0 ? "" : std::to_string(id);
}

// The process id is not enough: after a restart of the container, another program can have it.
Expected<int, std::string> postmaster_of(const std::string& data_dir, const std::string& proc) {
  const auto lock = read_file(data_dir + "/postmaster.pid");
  if (!lock)
    return unexpected(lock.error());
  const int pid = std::atoi(lock->c_str());
  const std::string process = proc + "/" + std::to_string(pid);
  const auto stat = read_file(process + "/stat");
  std::error_code error;
  if (!stat && (fs::exists(process, error) || !fs::exists(proc + "/self", error)))
    return unexpected(stat.error());
  if (!stat || stat->find(" (postgres) ") == std::string::npos ||
      stat->find(") Z ") != std::string::npos)
    return unexpected(data_dir + "/postmaster.pid names no running PostgreSQL");
  return pid;
}

}  // namespace fluxpg::daemon
