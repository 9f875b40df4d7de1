// Checks whether this node reaches the ports of the others. Gossip uses another port, so it cannot tell.
#pragma once

#include <map>
#include <string>

#include "supervisor/core/interface/status.hpp"
#include "supervisor/daemon/os/context.hpp"
#include "supervisor/daemon/os/errand.hpp"

namespace fluxpg::runtime {

class Reach {
 public:
  // `status` is the agent's. Only a list of one's own brings ports of databases that a person must open.
  Reach(const Context& context, std::function<supervisor::NodeStatus()> status, bool tries_databases)
      : context_(context), status_(std::move(status)), tries_databases_(tries_databases) {}
  void start();
  void describe(supervisor::NodeStatus& status) const;

 private:
  struct Port {
    std::string node, what;
    std::string url;   // of etcd; empty: a connection is enough
    int failures = 0;  // in a row
    TimePoint ask_at = {};
    const char* error = "";
  };
  std::map<Endpoint, Port> wanted() const;
  void round();
  void ask(const Endpoint& at, const std::string& url);
  void took(const Endpoint& at, const char* error);

  const Context& context_;
  std::function<supervisor::NodeStatus()> status_;
  bool tries_databases_;
  vitals::Errand knocking_{context_.timers};
  std::map<Endpoint, Port> ports_;
};

}  // namespace fluxpg::runtime
