// Finds out from a few files what the data directories contain. Cheap enough to do every second.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/expected.hpp"
#include "supervisor/core/interface/status.hpp"

namespace fluxpg::daemon {

// True if there is a write-ahead log of etcd, or any part of a database that clients may have used
// (contents/). If that cannot be checked, the result is an error, and never "no data".
Expected<bool, std::string> has_etcd_data(const std::string& data_dir);
Expected<bool, std::string> has_postgres_data(const std::string& data_dir);
// True if some of the database is there, but no server can start on it.
bool lacks_parts(const std::string& data_dir);
// True while pg_rewind changes the database, and after it has stopped halfway.
bool is_half_rewound(const std::string& data_dir);
// Old data directories named "DATA_DIR.set-aside-…". An operator may delete them.
struct Aside {
  std::size_t directories = 0;
  std::uint64_t bytes = 0;
};
Aside set_aside(const std::string& data_dir);
// From this number of old directories on, `status` asks an operator to delete some. At kMostAside,
// no data is moved aside any more.
constexpr std::size_t kAskAboutAside = 5;
constexpr std::size_t kMostAside = 10;
// The file system of this directory; nullopt if that cannot be read.
std::optional<supervisor::Volume> volume_of(const std::string& directory);

// The major version of PostgreSQL that wrote the data; empty if there is none.
std::string postgres_version(const std::string& data_dir);
// PostgreSQL's system identifier, from global/pg_control; empty if there is none.
std::string postgres_system_id(const std::string& data_dir);
// The process id of the PostgreSQL server that uses this data, or why none is known.
Expected<int, std::string> postmaster_of(const std::string& data_dir,
                                         const std::string& proc = "/proc");

}  // namespace fluxpg::daemon
