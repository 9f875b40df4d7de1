// Compares NODES with the nodes that answer: tells why one is missing, and notices when this node's
// name leads elsewhere.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "supervisor/core/view/cluster_view.hpp"
#include "supervisor/daemon/runtime/own_list.hpp"

namespace fluxpg::daemon {

class ListWatch {
 public:
  struct Host {
    NodeId id;
    std::string address;
    const supervisor::ClusterView& view;
    std::function<void(const std::string& why)> restart;
  };
  ListWatch(const Context& context, OwnList& list, Host host);

  // True if the bulletin was a call.
  bool take(const gossip::Bulletin& bulletin);
  void describe(supervisor::NodeStatus& status) const;

 private:
  void look();

  const Context& context_;
  OwnList& list_;
  Host host_;
  TimePoint started_;
  discovery::Standing standing_;
  discovery::Addresses members_;
  std::map<std::string, TimePoint> silent_since_;
  std::vector<std::string> findings_;
};

}  // namespace fluxpg::daemon
