#include "simulation/harness/containers/interrupt.hpp"

#include <signal.h>

#include "simulation/harness/containers/failure.hpp"

namespace fluxpg::harness {

void hold_back_signals() {
  ::signal(SIGPIPE, SIG_IGN);
  sigset_t signals;
  ::sigemptyset(&signals);
  for (const int signal : {SIGINT, SIGTERM, SIGHUP})
    ::sigaddset(&signals, signal);
  ::pthread_sigmask(SIG_BLOCK, &signals, nullptr);
}

void stop_if_interrupted() {
  sigset_t pending;
  ::sigpending(&pending);
  for (const int signal : {SIGINT, SIGTERM, SIGHUP}) {
    if (::sigismember(&pending, signal) == 1)
      throw Failure{kExitInterrupted, "interrupted; everything is removed"};
  }
}

}  // namespace fluxpg::harness
