#include "supervisor/daemon/health/dumps/dump_files.hpp"

#include <fluxpg/contract.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>

namespace fluxpg::runtime::vitals {

namespace {

std::string dump_file(const std::string& data_dir, DumpTime time) {
  return data_dir + "/" FLUXPG_DUMPS "/" + (time == kUnfinishedDump ? FLUXPG_UNFINISHED_DUMP : std::to_string(time) + ".zip");
}

std::uint64_t dump_bytes(const std::string& file) {
  std::error_code error;
  const std::uint64_t bytes = std::filesystem::file_size(file, error);
  return error ? 0 : bytes;
}

}  // namespace

DumpShelf read_dump_shelf(const std::string& data_dir) {
  DumpShelf shelf;
  std::error_code error;
  for (std::filesystem::directory_iterator it(data_dir + "/" FLUXPG_DUMPS, error), end; !error && it != end; it.increment(error)) {
    const DumpTime time = std::strtoll(it->path().filename().c_str(), nullptr, 10);
    const std::uint64_t bytes = time > 0 ? dump_bytes(dump_file(data_dir, time)) : 0;
    if (bytes != 0) shelf.whole[time] = bytes;
  }
  // Last, so that a dump which gets its name meanwhile does not count twice.
  shelf.unfinished = dump_bytes(dump_file(data_dir, kUnfinishedDump));
  return shelf;
}

std::uint64_t delete_dumps(const std::string& data_dir, const std::vector<DumpTime>& times) {
  std::uint64_t freed = 0;
  for (const DumpTime time : times) {
    const std::string file = dump_file(data_dir, time);
    const std::uint64_t bytes = dump_bytes(file);
    if (::unlink(file.c_str()) == 0) freed += bytes;
  }
  return freed;
}

}  // namespace fluxpg::runtime::vitals
