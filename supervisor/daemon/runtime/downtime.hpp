// Tells for how long this node has not run, from the time of a file that it touches while it runs.
#pragma once

#include "supervisor/daemon/os/background_task.hpp"
#include "supervisor/daemon/os/context.hpp"

namespace fluxpg::daemon {

class Downtime {
 public:
  explicit Downtime(const Context& context);

  // Before this start. Without the file, or if the clock has gone back, that counts as a day.
  Duration length() const { return length_; }

 private:
  void touch_later();

  const Context& context_;
  std::string file_;
  Duration length_ = std::chrono::hours(24);
  BackgroundTask touching_{context_.timers};
};

}  // namespace fluxpg::daemon
