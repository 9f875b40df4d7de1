// The socket at which Patroni waits before it stops a primary on purpose.
#pragma once

#include <functional>
#include <string>

#include "supervisor/daemon/os/context.hpp"

namespace fluxpg::daemon {

// A connection is the request, and its end is the answer. So Patroni also goes on if the daemon
// dies.
class HoldSocket {
 public:
  HoldSocket(const Context& context, const std::string& path, std::function<void()> asked);
  ~HoldSocket();
  HoldSocket(const HoldSocket&) = delete;
  HoldSocket& operator=(const HoldSocket&) = delete;

  void let_go();

 private:
  void await_caller();

  const Context& context_;
  std::function<void()> asked_;
  int listener_ = -1;
  int caller_ = -1;
};

}  // namespace fluxpg::daemon
