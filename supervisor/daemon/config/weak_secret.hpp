// Finds secrets in the configuration that an untrusted client could guess.
#pragma once

#include <string>

#include "supervisor/daemon/config/config.hpp"

namespace fluxpg::daemon {

// Returns the name of a setting whose secret is easy to guess; empty if there is none.
// The cluster secret must be the strongest. After one TLS handshake, an untrusted client can test
// guesses for it offline, as fast as possible.
std::string weak_secret(const Settings& settings);
// Says in one sentence why the secret is dangerous at this address, and what to do. With
// `has_data`, the cluster runs already, and its nodes cannot all change the secret at once.
std::string weak_secret_sentence(const std::string& setting, const std::string& address,
                                 bool has_data);

// True if untrusted clients can reach the address. False for loopback, private and test networks.
bool is_public(const std::string& address);
// The attached networks, if they belong to a container or a private site. A machine with a public
// interface shares even its private network with the other customers of its provider.
std::vector<std::string> private_networks(const std::vector<std::string>& interfaces,
                                          std::vector<std::string> attached);

}  // namespace fluxpg::daemon
