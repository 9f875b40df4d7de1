#include "supervisor/daemon/probes/server/progress.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <format>
#include <fstream>

#include "base/ids.hpp"
#include "supervisor/core/interface/vitals.hpp"
#include "supervisor/daemon/os/disk.hpp"
#include "supervisor/daemon/os/files.hpp"
#include "supervisor/daemon/os/process_title.hpp"
#include "supervisor/daemon/probes/server/host_checks.hpp"

namespace fluxpg::daemon {

using supervisor::health::kClones;
using supervisor::health::kRestores;

namespace {

// pgBackRest creates some files at their full size before it fills them.
std::uint64_t bytes_of_tables(const std::string& directory) {
  std::uint64_t sum = 0;
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator it(directory + "/base", error), end;
       !error && it != end; it.increment(error)) {
    struct stat file {};
    if (::lstat(it->path().c_str(), &file) == 0 && S_ISREG(file.st_mode))
      sum += static_cast<std::uint64_t>(std::min<off_t>(file.st_size, file.st_blocks * 512));
  }
  return sum;
}

std::uint64_t bytes_in_manifest(const std::string& path) {
  constexpr std::string_view kSize = "\"size\":";
  std::uint64_t sum = 0;
  std::ifstream lines(path);
  for (std::string line; std::getline(lines, line);) {
    const std::size_t at = line.find(kSize);
    if (line.starts_with("pg_data/base/") && at != std::string::npos)
      sum += std::strtoull(&line[at + kSize.size()], nullptr, 10);
  }
  return sum;
}

// Empty if PostgreSQL replays nothing there.
std::string segment_in_replay(const std::string& directory) {
  constexpr std::string_view kRecovering = "startup recovering ";
  const int postmaster = postmaster_of(directory).value_or(0);
  if (postmaster == 0)
    return "";
  for (const ProcessState& process : all_processes()) {
    const std::string title = process.parent == postmaster ? title_of(process.pid) : "";
    if (const auto work = background_work(title); work.starts_with(kRecovering))
      return std::string(work.substr(kRecovering.size(), 24));
  }
  return "";
}

bool has_argument(int pid, const std::string& word) {
  return read_file(std::format("/proc/{}/cmdline", pid)).value_or("").contains('\0' + word + '\0');
}

// These tell nothing of how far they are. But they use the processor only while they work, unlike a
// replay that asks for WAL in vain.
std::map<std::string, std::uint64_t> efforts() {
  constexpr std::uint64_t kTicksOfAStep = 10;
  std::map<std::string, std::uint64_t> found;
  for (const ProcessState& process : all_processes()) {
    const std::string title = process.program == "postgres" ? title_of(process.pid) : "";
    const std::string_view work = background_work(title);
    const bool copies = process.program == "pg_basebackup" || process.program == "pg_rewind";
    const bool syncs_files = work == "startup" || work == "startup ";
    const bool recovers_alone = title.starts_with("/") && has_argument(process.pid, "--single");
    if (copies || syncs_files || recovers_alone)
      found[process.program] += process.ticks / kTicksOfAStep;
  }
  return found;
}

// pg_basebackup writes backup_label first. Both it and pgBackRest write pg_control last.
Progress work_in(const std::string& data_dir) {
  for (const std::string& directory : {data_dir + "/.new", data_dir}) {
    if (const std::string segment = segment_in_replay(directory); !segment.empty()) {
      constexpr std::size_t kTimelineDigits = 8;
      const std::uint64_t number =
          number_from_hex(segment.substr(std::min(kTimelineDigits, segment.size()))).value_or(0);
      return {"replays WAL, now the file " + segment, 0, 0, {{"segment", number}}};
    }
    if (is_there(directory + "/global/pg_control"))
      continue;
    const std::string manifest = directory + "/backup.manifest";
    if (is_there(manifest))
      return {kRestores, bytes_of_tables(directory), bytes_in_manifest(manifest)};
    if (is_there(directory + "/backup_label"))
      return {kClones, bytes_of_tables(directory)};
  }
  return {};
}

}  // namespace

Progress progress_in(const std::string& data_dir) {
  Progress progress = work_in(data_dir);
  progress.marks.merge(efforts());
  progress.marks["copied"] = progress.done_bytes;
  return progress;
}

}  // namespace fluxpg::daemon
