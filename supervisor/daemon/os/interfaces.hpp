// Chooses the address of this container on which gossip and etcd listen.
#pragma once

#include <string>
#include <vector>

#include "base/expected.hpp"

namespace fluxpg::daemon {

// IPv4 addresses of all interfaces, loopback last.
std::vector<std::string> interface_addresses();
// Returns the gateway of the container's network, or 127.0.0.1 if there is none. Connections from
// the machine itself come from this address. `routes` is the content of /proc/net/route.
std::string default_gateway(const std::string& routes);
// Returns the networks that the container reaches without a gateway, such as "198.18.0.0/24".
std::vector<std::string> attached_networks(const std::string& routes);

// Returns `configured` if it is set. Otherwise `advertised`, if an interface has it; on Flux none
// has, because it is the host's address. Otherwise the first address that is not loopback. The
// error is one sentence.
Expected<std::string, std::string> listen_address(const std::string& configured,
                                                  const std::string& advertised,
                                                  const std::vector<std::string>& interfaces);

}  // namespace fluxpg::daemon
