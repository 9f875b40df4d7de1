// Writes the names of all nodes to /etc/hosts.
//
// Each node has one name for etcd and one for PostgreSQL. So PostgreSQL alone can be kept from
// reaching a node.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

class HostsFile {
 public:
  // `ready`: it is known which nodes are fenced. Before that, the names for PostgreSQL stay as they
  // are.
  // `fenced`: nodes that PostgreSQL on this node must not reach.
  void tick(const Observation& observed, bool ready, const std::set<std::string>& fenced,
            const std::set<NodeId>& departed, Effects& out);

 private:
  std::vector<Host> written_;
};

}  // namespace fluxpg::supervisor
