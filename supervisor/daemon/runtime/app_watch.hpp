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
  void take_history(const std::string& base_url, const http::Result& result);
  std::set<std::string> public_secrets() const;
  void tell_agent();

  const Context& context_;
  supervisor::AppSeen seen_;
  // The names of variables. A backend that lags may show a former specification, so each answer
  // replaces the first set. The second one has those whose present values were found.
  std::set<std::string> shown_now_;
  std::set<std::string> shown_earlier_;
  bool asks_ = false;
};

}  // namespace fluxpg::daemon
