#include "supervisor/daemon/probes/disk/disk_usage.hpp"

#include <fluxpg/contract.h>
#include <sys/stat.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <format>
#include <functional>
#include <vector>

#include "supervisor/daemon/os/files.hpp"
#include "supervisor/daemon/os/volume/damaged_files.hpp"

namespace fluxpg::daemon {

using supervisor::health::kMb;

namespace {

std::uint64_t bytes_under(const std::filesystem::path& path) {
  struct stat found {};
  if (::lstat(path.c_str(), &found) != 0)
    return 0;
  auto bytes = static_cast<std::uint64_t>(found.st_blocks) * 512;
  if (S_ISDIR(found.st_mode))
    each_entry(path, [&bytes](const std::filesystem::path& entry) { bytes += bytes_under(entry); });
  return bytes;
}

}  // namespace

std::uint64_t wal_bytes(const std::string& data_dir) {
  constexpr std::size_t kSegmentName = 24;
  std::uint64_t count = 0, size = 0;
  each_entry(data_dir + "/pg_wal", [&](const std::filesystem::path& file) {
    if (file.filename().native().size() != kSegmentName)
      return;
    ++count;
    if (size == 0)
      size = bytes_under(file);
  });
  return count * size;
}

std::uint64_t old_version_bytes(const std::string& data_dir, std::uint64_t known) {
  const std::string folder = data_dir + "/" FLUXPG_BEFORE_UPGRADE;
  std::error_code error;
  // That file arrives last, and is deleted first.
  const bool is_whole = std::filesystem::exists(folder + "/global/pg_control", error);
  if (!is_whole)
    return 0;
  return known != 0 ? known : bytes_under(folder);
}

// A file is called pgsql_tmpPID.N, and the folder of a parallel query pgsql_tmpPID.N.fileset.
std::map<int, std::uint64_t> temporary_bytes(const std::string& data_dir) {
  std::map<int, std::uint64_t> bytes;
  each_entry(data_dir + "/base/pgsql_tmp", [&bytes](const std::filesystem::path& entry) {
    const std::string name = entry.filename();
    const int pid = name.starts_with("pgsql_tmp") ? std::atoi(&name[9]) : 0;
    if (pid > 0)
      bytes[pid] += bytes_under(entry);
  });
  return bytes;
}

std::string what_fills(const std::string& data_dir, const Space& space) {
  std::map<std::string, std::uint64_t> parts;
  std::uint64_t inside = 0;
  each_entry(data_dir, [&](const std::filesystem::path& entry) {
    const std::string name = entry.filename();
    const std::uint64_t bytes = bytes_under(entry);
    inside += bytes;
    parts[name == "base" || name == "global" ? "tables and indexes"
          : name == "pg_wal"                 ? "WAL"
          : name == "pg_stat_tmp"            ? "reserve"
          : "/" + name == kOldCopyDirectory  ? "former databases in " + entry.string()
                                             : entry.string()] += bytes;
  });
  std::uint64_t& tables = parts["tables and indexes"];
  tables -= parts["temporary files of queries"] =
      std::min(tables, bytes_under(data_dir + "/base/pgsql_tmp"));
  std::uint64_t& former =
      parts["former databases in " + (std::filesystem::path(data_dir) / FLUXPG_SET_ASIDE).string()];
  former -= parts["nightly dumps"] = std::min(former, bytes_under(data_dir + "/" FLUXPG_DUMPS));
  parts["files outside " + data_dir] = space.size - std::min(space.size, space.free + inside);
  std::vector<std::pair<std::uint64_t, std::string>> sorted;
  for (const auto& [what, bytes] : parts) {
    if (bytes > space.size / 50)
      sorted.emplace_back(bytes, what);
  }
  std::ranges::sort(sorted, std::greater());
  sorted.resize(std::min<std::size_t>(sorted.size(), 5));
  std::string text;
  for (const auto& [bytes, what] : sorted)
    text += std::format("{}{} MB of {}", text.empty() ? "" : ", ", bytes / kMb, what);
  return text;
}

}  // namespace fluxpg::daemon
