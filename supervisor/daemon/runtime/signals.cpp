#include "supervisor/daemon/runtime/signals.hpp"

#include <signal.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include "base/check.hpp"

namespace fluxpg::daemon {

Signals::Signals() {
  ::signal(SIGHUP, SIG_IGN);
  ::signal(SIGPIPE, SIG_IGN);
  sigset_t stop;
  ::sigemptyset(&stop);
  ::sigaddset(&stop, SIGTERM);
  ::sigaddset(&stop, SIGINT);
  CHECK(::pthread_sigmask(SIG_BLOCK, &stop, nullptr) == 0);
  fd_ = Descriptor(::signalfd(-1, &stop, SFD_NONBLOCK | SFD_CLOEXEC));
  CHECK(fd_.get() >= 0);
}

int Signals::take() {
  int count = 0;
  signalfd_siginfo info{};
  while (::read(fd_.get(), &info, sizeof(info)) == static_cast<ssize_t>(sizeof(info)))
    ++count;
  return count;
}

}  // namespace fluxpg::daemon
