// Checks whether this node reaches the etcd ports of the others. Gossip uses another port, so it
// cannot tell.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "supervisor/core/interface/status.hpp"
#include "supervisor/daemon/os/context.hpp"
#include "supervisor/daemon/os/node_files.hpp"

namespace fluxpg::runtime {

class Reach {
 public:
  struct Peer {
    std::string name;       // only for people
    std::string host_name;  // in its certificate
    std::string address;
    bool serves_clients = true;
  };
  // `peers` returns the live nodes that run etcd. It is called for each round.
  Reach(const Context& context, std::function<std::vector<Peer>()> peers) : context_(context), peers_(std::move(peers)) {}
  void start();
  void describe(supervisor::NodeStatus& status) const;

 private:
  struct Port {
    int failures = 0;  // in a row
    TimePoint ask_at;
    std::string sentence;
  };
  void round();
  void ask(const Peer& peer, const char* what, std::uint16_t port, const char* path);

  const Context& context_;
  std::function<std::vector<Peer>()> peers_;
  std::map<std::string, Port> ports_;  // key: name and address of the node, and kind of port
};

}  // namespace fluxpg::runtime
