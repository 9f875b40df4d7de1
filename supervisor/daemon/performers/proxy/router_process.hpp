// Runs the router of local reads, and tells it who the primary is.
#pragma once

#include "supervisor/daemon/clients/process_control.hpp"
#include "supervisor/daemon/os/context.hpp"
#include "supervisor/daemon/os/node_files.hpp"
#include "supervisor/daemon/performers/proxy/router_counts.hpp"

namespace fluxpg::daemon {

class RouterProcess {
 public:
  RouterProcess(const Context& context, ProcessControl& control, const Self& self);
  // Call it once a second. The agent gets a RouterSeen.
  void ask();
  // A planned stop waits for the router's session on the primary, too.
  void follow(const supervisor::ClientRoute& route);

 private:
  void take(const std::string& answer);

  const Context& context_;
  ProcessControl& control_;
  const Self& self_;
  std::string primary_;  // empty: no lease may be held
  bool is_asking_ = false;
  RouterCounts counts_;
};

}  // namespace fluxpg::daemon
