// Writes the files by which nodes know each other: certificates and keys.
#pragma once

#include <array>
#include <string>
#include <vector>

#include "gossip/net/keys.hpp"
#include "supervisor/daemon/config/own_node.hpp"
#include "supervisor/daemon/os/files.hpp"

namespace fluxpg::daemon {

// Keys derived from the cluster's secrets. The active secret comes first.
struct ClusterKeys {
  std::vector<net::CurveKeys> curve;
  std::vector<std::array<std::uint8_t, 32>> ca_seeds;
  std::vector<std::array<std::uint8_t, 32>> postgres_ca_seeds;
};
Expected<ClusterKeys, std::string> derive_cluster_keys(const Settings& settings);

// Writes the trusted CAs. Creates this node's certificates if they are missing, have changed, or
// were made for another CA, name or address.
Done write_certificates(const Settings& settings, const ClusterKeys& keys, const Self& self,
                        std::uint64_t serial);

// Only the image has one, with HAProxy before it.
bool has_pool(const Settings& settings);

}  // namespace fluxpg::daemon
