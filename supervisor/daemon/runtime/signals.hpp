// Delivers SIGTERM and SIGINT through a file descriptor. SIGHUP and SIGPIPE are ignored.
#pragma once

namespace fluxpg::runtime {

class Signals {
 public:
  // Create it before the first thread, because threads inherit the signal mask.
  Signals();
  ~Signals();
  Signals(const Signals&) = delete;
  Signals& operator=(const Signals&) = delete;

  int descriptor() const { return fd_; }
  // Number of stop signals since the last call.
  int take();

 private:
  int fd_ = -1;
};

}  // namespace fluxpg::runtime
