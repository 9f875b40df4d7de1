#include "supervisor/daemon/os/lock.hpp"

#include <fcntl.h>
#include <sys/file.h>

#include <cerrno>
#include <cstring>

namespace fluxpg::daemon {

Expected<Lock, Lock::Refused> Lock::take(const std::string& path) {
  Descriptor file(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (!file)
    return unexpected(Refused{path + " cannot be opened: " + std::strerror(errno) + "."});
  if (::flock(file.get(), LOCK_EX | LOCK_NB) == 0)
    return Lock(std::move(file));
  if (errno == EWOULDBLOCK)
    return unexpected(
        Refused{"Another fluxpgd already runs on this data: it holds " + path + ".", true});
  const std::string why = std::strerror(errno);
  return unexpected(Refused{path + " cannot be locked: " + why + "."});
}

}  // namespace fluxpg::daemon
