#include "supervisor/daemon/health/data_directory.hpp"

#include <fluxpg/contract.h>

#include <cstring>

#include "supervisor/daemon/os/disk.hpp"
#include "supervisor/daemon/os/files.hpp"

namespace fluxpg::daemon::health {

namespace {

// A CRC-32C follows the fields, whose size depends on the version. PostgreSQL keeps them within one
// sector.
bool has_valid_checksum(const std::string& control) {
  constexpr std::size_t kLeastFields = 128;
  constexpr std::size_t kSector = 512;
  constexpr std::uint32_t kCastagnoli = 0x82f63b78;
  std::uint32_t crc = ~0U;
  for (std::size_t at = 0; at < kSector && at + sizeof crc <= control.size(); ++at) {
    std::uint32_t stored = 0;
    std::memcpy(&stored, &control[at], sizeof stored);
    if (at >= kLeastFields && stored == ~crc)
      return true;
    crc ^= static_cast<unsigned char>(control[at]);
    for (int bit = 0; bit < 8; ++bit)
      crc = (crc >> 1) ^ ((crc & 1) * kCastagnoli);
  }
  return false;
}

}  // namespace

DataDirectory inspect_data_directory(const std::string& path, std::uint32_t major_version) {
  const auto has = [&path](const char* name) { return is_there(path + "/" + name); };
  DataDirectory found;
  // pg_basebackup and pgBackRest write the control file last. Patroni itself begins again if they
  // were interrupted.
  found.has_database = has("global/pg_control") && !has(FLUXPG_UNFINISHED) &&
                       !has("backup_manifest.tmp") && !has(FLUXPG_UPGRADE_SWITCHING);
  if (!found.has_database)
    return found;
  const auto control = read_file(path + "/global/pg_control");
  const bool valid = control && has_valid_checksum(*control);
  if (valid)
    found.system_id = postgres_system_id(path);
  const std::string version = postgres_version(path);
  if (!version.empty() && version != std::to_string(major_version)) {
    found.symptom = Symptom{Cause::kFormat, "PG_VERSION says " + version};
  } else if (!control) {
    found.symptom = Symptom{Cause::kHost, control.error()};
  } else if (!valid) {
    found.symptom =
        Symptom{Cause::kDamage, "global/pg_control is incomplete, or has a wrong checksum"};
  } else if (version.empty()) {
    found.symptom = Symptom{Cause::kDamage, "PG_VERSION is missing, or contains no version"};
  }
  return found;
}

}  // namespace fluxpg::daemon::health
