// Delivers SIGTERM and SIGINT through a file descriptor. SIGHUP and SIGPIPE are ignored.
#pragma once

#include "base/descriptor.hpp"

namespace fluxpg::daemon {

class Signals {
 public:
  // Create it before the first thread, because threads inherit the signal mask.
  Signals();

  int descriptor() const { return fd_.get(); }
  // Number of stop signals since the last call.
  int take();

 private:
  Descriptor fd_;
};

}  // namespace fluxpg::daemon
