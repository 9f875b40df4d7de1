// Lists and deletes the files of the nightly dumps. Each call may hang with the disk.
#pragma once

#include <string>

#include "supervisor/core/interface/disk.hpp"

namespace fluxpg::daemon {

using supervisor::health::DumpFiles;
using supervisor::health::DumpTime;

DumpFiles read_dump_files(const std::string& data_dir);
// Returns the bytes that become free. A program that uses such a file notices that within moments,
// and closes it.
std::uint64_t delete_dumps(const std::string& data_dir, const std::vector<DumpTime>& times);

}  // namespace fluxpg::daemon
