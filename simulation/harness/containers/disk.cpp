#include "simulation/harness/containers/disk.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>

#include "simulation/harness/containers/command.hpp"
#include "simulation/harness/containers/failure.hpp"

namespace fluxpg::harness {

bool Disk::mounted() const {
  struct stat own {};
  struct stat parent {};
  return ::lstat(folder_.c_str(), &own) == 0 &&
         ::stat(folder_.parent_path().c_str(), &parent) == 0 && S_ISDIR(own.st_mode) &&
         own.st_dev != parent.st_dev;
}

void Disk::require_mounted() const {
  if (!mounted())
    throw Failure{kExitUnavailable, "no disk is mounted at " + folder_.string()};
}

// The file is sparse, so its tables need not be filled with zeros.
void Disk::make(std::uint64_t megabytes) const {
  if (mounted())
    return;
  must_run({"mkdir", "-p", folder_});
  must_run({"mkfs.ext4", "-q", "-F", "-E", "lazy_itable_init,lazy_journal_init", image(),
            std::to_string(megabytes) + "M"});
  mount();
}

void Disk::mount() const {
  must_run({"mount", "-o", "loop,noinit_itable,errors=remount-ro", image(), folder_});
}

void Disk::unmount() const {
  if (mounted())
    run({"umount", "--lazy", folder_});
}

bool Disk::freeze() const {
  require_mounted();
  return run({"fsfreeze", "--freeze", folder_}).ok();
}

void Disk::thaw() const {
  if (mounted())
    run({"fsfreeze", "--unfreeze", folder_});
}

void Disk::fill() const {
  require_mounted();
  const int file = ::open((folder_ / "ballast").c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
  if (file < 0)
    return;
  for (off_t step = off_t{1} << 30; step >= 4096;) {
    if (::fallocate(file, 0, ::lseek(file, 0, SEEK_END), step) != 0)
      step /= 2;
  }
  ::close(file);
}

void Disk::make_room() const {
  ::unlink((folder_ / "ballast").c_str());
}

void Disk::turn_read_only() const {
  require_mounted();
  run({"mount", "-o", "remount,abort", folder_});  // some kernels report the abort as an error
}

// Each mount namespace that was made meanwhile keeps the aborted file system alive. Only another
// file gets a new one.
void Disk::check() const {
  must_run({"umount", folder_});
  const std::string copy = image() + ".copy";
  must_run({"cp", "--sparse=always", image(), copy});
  must_run({"mv", copy, image()});
  run({"e2fsck", "-y", image()});
  mount();
}

int Disk::write_error() const {
  const std::filesystem::path path = folder_ / "attempt";
  const int file = ::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
  if (file < 0)
    return errno;
  const int error = ::posix_fallocate(file, 0, 1 << 20);
  ::close(file);
  ::unlink(path.c_str());
  return error;
}

}  // namespace fluxpg::harness
