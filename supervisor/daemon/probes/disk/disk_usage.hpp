// Measures what takes the room on PostgreSQL's volume. Each call may hang with the disk.
#pragma once

#include <map>
#include <string>

#include "supervisor/core/postgres/disk/room.hpp"

namespace fluxpg::daemon {

using supervisor::health::Space;

std::uint64_t wal_bytes(const std::string& data_dir);
// Of the data from before an upgrade; 0: there is none. It hardly changes, so it is only measured
// if `known` is 0.
std::uint64_t old_version_bytes(const std::string& data_dir, std::uint64_t known);
// The temporary files of queries, by the process that has made them.
std::map<int, std::uint64_t> temporary_bytes(const std::string& data_dir);
// Such as "700 MB of tables and indexes, 96 MB of WAL", the largest first. Reads all directories.
std::string what_fills(const std::string& data_dir, const Space& space);

}  // namespace fluxpg::daemon
