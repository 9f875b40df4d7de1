#include "supervisor/daemon/performers/proxy/hold_socket.hpp"

#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "supervisor/daemon/os/files.hpp"

namespace fluxpg::daemon {

HoldSocket::HoldSocket(const Context& context, const std::string& path, std::function<void()> asked)
    : context_(context),
      asked_(std::move(asked)),
      listener_(::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  path.copy(address.sun_path, sizeof(address.sun_path) - 1);
  ::unlink(path.c_str());
  const auto user = user_named(context.settings.patroni_user);
  if (::bind(listener_, reinterpret_cast<const sockaddr*>(&address), sizeof(address)) == 0 &&
      ::chmod(path.c_str(), 0600) == 0 &&
      (!user || ::chown(path.c_str(), user->id, user->group) == 0) && ::listen(listener_, 4) == 0) {
    await_caller();
  } else {
    context.log.write(Level::kWarning, "A switchover will end running transactions: " + path +
                                           ": " + std::strerror(errno) + ".");
  }
}

HoldSocket::~HoldSocket() {
  let_go();
  context_.timers.forget(listener_);
  if (listener_ >= 0)
    ::close(listener_);
}

void HoldSocket::let_go() {
  if (caller_ >= 0)
    ::close(std::exchange(caller_, -1));
}

void HoldSocket::await_caller() {
  context_.timers.when_ready(listener_, POLLIN, [this] {
    await_caller();
    const int caller = ::accept4(listener_, nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK);
    if (caller < 0)
      return;
    let_go();
    caller_ = caller;
    char byte = 0;
    if (::recv(caller, &byte, 1, 0) == 0)
      return let_go();  // it gave up while this daemon hung
    asked_();
  });
}

}  // namespace fluxpg::daemon
