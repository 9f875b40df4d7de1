#include "supervisor/daemon/os/volume/reserve.hpp"

#include <fcntl.h>
#include <fluxpg/contract.h>
#include <sys/stat.h>

#include "base/descriptor.hpp"
#include "supervisor/daemon/os/disk.hpp"

namespace fluxpg::daemon {

using supervisor::health::kMb;

Space Reserve::measure() const {
  const auto found = volume_of(volume);
  if (!found)
    return {};
  struct stat held {};
  return {found->bytes, found->free_bytes,
          ::lstat(file.c_str(), &held) == 0 ? static_cast<std::uint64_t>(held.st_size) : 0};
}

void Reserve::resize(std::uint64_t bytes) const {
  const Space before = measure();
  if (bytes == before.reserve)
    return;
  const Descriptor held(
      ::open(file.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK, 0644));
  if (!held)
    return;
  const int fd = held.get();
  const auto size = static_cast<off_t>(bytes);
  // ext4 hands freed blocks out again only after its next commit.
  if ((bytes < before.reserve ? ::ftruncate(fd, size) : ::fallocate(fd, 0, 0, size)) == 0)
    ::fsync(fd);
}

// pg_basebackup, pg_rewind and pgBackRest copy nothing from pg_stat_tmp.
Reserve postgres_reserve(const Settings& settings) {
  return {settings.postgres_data_dir, settings.postgres_data_dir + "/" FLUXPG_RESERVE};
}

Reserve etcd_reserve(const Settings& settings) {
  const std::string volume = settings.etcd_data_dir.substr(0, settings.etcd_data_dir.rfind('/'));
  return {volume, volume + "/reserve"};
}

void make_room_to_start(const Settings& settings) {
  for (const Reserve& reserve : {etcd_reserve(settings), postgres_reserve(settings)}) {
    if (reserve.measure().free < kMb)
      reserve.resize(0);
  }
}

}  // namespace fluxpg::daemon
