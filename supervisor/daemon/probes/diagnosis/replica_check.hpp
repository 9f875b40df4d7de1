// Asks the primary whether it would serve this node, and how their WAL compares. The image's
// program compare-wal does the work.
#pragma once

#include "supervisor/daemon/os/context.hpp"

namespace fluxpg::daemon {

class ReplicaCheck {
 public:
  explicit ReplicaCheck(const Context& context) : context_(context) {}

  // The agent gets a ReplicaSeen. Does nothing while the last comparison runs.
  void compare();

 private:
  const Context& context_;
  bool compares_ = false;
};

}  // namespace fluxpg::daemon
