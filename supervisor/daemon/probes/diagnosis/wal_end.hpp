// Finds the end of PostgreSQL's write-ahead log on disk while PostgreSQL is stopped.
//
// The control file only knows the last checkpoint. File names don't help either, because PostgreSQL
// renames old segments for later use. So this checks which pages have their own address, and then
// follows the records on the last one. It verifies no checksums; PostgreSQL does that when it
// starts.
//
// Patroni's election asks pg_waldump instead (wal_end.py). That reads all WAL since the checkpoint,
// and needs the programs of the data's version. This must answer at once, and for any version.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace fluxpg::daemon {

struct LogEnd {
  std::uint32_t timeline = 0;
  std::uint64_t lsn = 0;
  bool operator==(const LogEnd&) const = default;
};

// nullopt: there is no data, or its format is not that of PostgreSQL 11 or later.
std::optional<LogEnd> end_of_log(const std::string& data_dir);

}  // namespace fluxpg::daemon
