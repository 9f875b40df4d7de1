// Writes the files by which nodes know each other: certificates, keys and /etc/hosts.
#pragma once

#include <array>
#include <string>
#include <vector>

#include "gossip/net/keys.hpp"
#include "supervisor/core/interface/action.hpp"
#include "supervisor/daemon/config/config.hpp"
#include "supervisor/daemon/config/render/etcd.hpp"
#include "supervisor/daemon/os/files.hpp"

namespace fluxpg::daemon {

// This node. Created once its address is known.
struct Self {
  std::string host_name;  // the name in its certificate, which begins with "n-"
  std::string name;       // such as node-198-18-0-11
  std::string address;    // at which peers reach it
  std::string listen;     // address of the interface
};

// Keys derived from the cluster's secrets. The active secret comes first.
struct ClusterKeys {
  std::vector<net::CurveKeys> curve;
  std::vector<std::array<std::uint8_t, 32>> ca_seeds;
  std::vector<std::array<std::uint8_t, 32>> postgres_ca_seeds;
};
Expected<ClusterKeys, std::string> derive_cluster_keys(const Settings& settings);

render::TlsFiles etcd_tls(const Settings& settings);
// The same files, but with copies of the client's certificate and key that Patroni's user can read.
render::TlsFiles patroni_tls(const Settings& settings);
// The certificate of PostgreSQL, Patroni and HAProxy, and the CA with which clients can verify it.
struct PostgresTls {
  std::string ca;
  std::string certificate;
  std::string key;
};
PostgresTls postgres_tls(const Settings& settings);

// Writes the trusted CAs. Creates this node's certificates if they are missing, have changed, or
// were made for another CA, name or address.
Done write_certificates(const Settings& settings, const ClusterKeys& keys, const Self& self,
                        std::uint64_t serial);

// Only the image has one, with HAProxy before it.
bool has_pool(const Settings& settings);

Done write_hosts(const Settings& settings, const supervisor::WriteHosts& wanted);

}  // namespace fluxpg::daemon
