// Decides who may read the metrics, and whether their port may be opened. No I/O.
#pragma once

#include <string>
#include <vector>

#include "supervisor/daemon/config/config.hpp"

namespace fluxpg::runtime::metrics {

// The same trust as for the superuser's login: see docker/image/node.cfg.
struct Access {
  std::vector<std::string> networks;      // such as 198.18.0.0/15
  std::string anybody = {};               // Docker's gateway on a public host, from which strangers with IPv6 come
  std::vector<std::string> routers = {};  // hide the addresses of strangers

  bool admits(const std::string& address) const;
};

// The private addresses in HAProxy's answer to `show table nodes`.
std::vector<std::string> routers_in(const std::string& table);

// True if PostgreSQL, Patroni, etcd, gossip or HAProxy listens on this port, or will.
bool is_port_of_cluster(const Settings& settings, std::uint16_t port);

}  // namespace fluxpg::runtime::metrics
