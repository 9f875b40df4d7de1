// Tells the agent how old the app is, and which of its secrets the Flux API shows or has shown.
#pragma once

#include <set>
#include <string>

#include "base/http/client.hpp"
#include "supervisor/core/interface/status.hpp"
#include "supervisor/daemon/os/context.hpp"

namespace fluxpg::daemon {

class AppWatch {
 public:
  explicit AppWatch(const Context& context) : context_(context) {}

  // Takes the end of each request for the specification. Then asks the same API for the earlier
  // ones, until it has told them. A later change of the variables restarts this daemon.
  void take_specification(const std::string& base_url, const http::Result& result);
  void describe(supervisor::NodeStatus& status) const;

 private:
  void take_history(const http::Result& result);
  void tell_agent();

  const Context& context_;
  supervisor::AppSeen seen_;
  std::set<std::string> public_secrets_;  // the names of their variables
  bool shows_them_now_ = false;
  bool asks_ = false;
};

}  // namespace fluxpg::daemon
