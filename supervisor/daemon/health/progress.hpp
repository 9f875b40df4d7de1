// Tells from the data directory how far a clone, a restore or a crash recovery is. It may hang with
// the disk.
#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace fluxpg::daemon::health {

struct Progress {
  std::string work;  // empty: none
  std::uint64_t done_bytes = 0;
  std::uint64_t total_bytes = 0;                    // 0: unknown
  std::map<std::string, std::uint64_t> marks = {};  // see Report::marks
};
// For a node whose PostgreSQL takes no sessions.
Progress progress_in(const std::string& data_dir);

}  // namespace fluxpg::daemon::health
