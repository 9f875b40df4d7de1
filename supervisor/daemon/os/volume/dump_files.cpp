#include "supervisor/daemon/os/volume/dump_files.hpp"

#include <fluxpg/contract.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "supervisor/daemon/os/files.hpp"
#include "supervisor/daemon/os/json.hpp"

namespace fluxpg::supervisor::health {
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(DumpNote, verified_at, is_damaged, flaw)
}  // namespace fluxpg::supervisor::health

namespace fluxpg::daemon {

using supervisor::health::DumpNote;
using supervisor::health::kUnfinishedDump;

namespace {

std::string dump_file(const std::string& data_dir, DumpTime time) {
  return data_dir + "/" FLUXPG_DUMPS "/" +
         (time == kUnfinishedDump ? FLUXPG_UNFINISHED_DUMP : std::to_string(time) + ".zip");
}

std::uint64_t dump_bytes(const std::string& file) {
  std::error_code error;
  const std::uint64_t bytes = std::filesystem::file_size(file, error);
  return error ? 0 : bytes;
}

// A note is written after its dump. If the dump is newer, it has changed since.
std::optional<DumpNote> note_about(const std::string& dump) {
  const std::string note = dump + FLUXPG_DUMP_NOTE;
  std::error_code error;
  if (std::filesystem::last_write_time(note, error) < std::filesystem::last_write_time(dump, error))
    return std::nullopt;
  const auto text = read_file(note);
  return text ? value_from_json<nlohmann::json, DumpNote>(*text) : std::nullopt;
}

}  // namespace

DumpFiles read_dump_files(const std::string& data_dir) {
  DumpFiles files;
  each_entry(data_dir + "/" FLUXPG_DUMPS, [&](const std::filesystem::path& file) {
    const DumpTime time = std::strtoll(file.filename().c_str(), nullptr, 10);
    const std::uint64_t bytes =
        time > 0 && !files.whole.contains(time) ? dump_bytes(dump_file(data_dir, time)) : 0;
    if (bytes == 0)
      return;
    files.whole[time] = bytes;
    if (auto note = note_about(dump_file(data_dir, time)))
      files.notes[time] = std::move(*note);
  });
  // Last, so that a dump which gets its name meanwhile does not count twice.
  files.unfinished = dump_bytes(dump_file(data_dir, kUnfinishedDump));
  return files;
}

std::uint64_t delete_dumps(const std::string& data_dir, const std::vector<DumpTime>& times) {
  std::uint64_t freed = 0;
  for (const DumpTime time : times) {
    const std::string file = dump_file(data_dir, time);
    const std::uint64_t bytes = dump_bytes(file);
    if (::unlink(file.c_str()) == 0)
      freed += bytes;
    ::unlink((file + FLUXPG_DUMP_NOTE).c_str());
  }
  return freed;
}

}  // namespace fluxpg::daemon
