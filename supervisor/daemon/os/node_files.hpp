// Writes the files for etcd, Patroni and PostgreSQL: configuration, certificates and keys.
#pragma once

#include <array>
#include <map>
#include <string>
#include <vector>

#include "gossip/net/keys.hpp"
#include "supervisor/core/interface/action.hpp"
#include "supervisor/daemon/config/config.hpp"
#include "supervisor/daemon/config/render/etcd.hpp"
#include "supervisor/daemon/os/files.hpp"

namespace fluxpg::runtime {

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

// Writes the trusted CAs. Creates this node's certificates if they are missing, have changed, or were made for
// another CA, name or address.
Done write_certificates(const Settings& settings, const ClusterKeys& keys, const Self& self, std::uint64_t serial);

// Returns true if the file has changed. write_patroni_config does the same.
Expected<bool, std::string> write_etcd_config(const Settings& settings, const Self& self, const supervisor::RunEtcd& run);
// Why PostgreSQL cannot start with the data on this node: another major version wrote it. Empty if
// it can.
std::string other_postgres_version(const Settings& settings);
// True if etcd's current configuration lets it listen on this address.
bool etcd_listens_on(const Settings& settings, const std::string& interface_address);
Expected<bool, std::string> write_patroni_config(const Settings& settings, const Self& self, const supervisor::RunPatroni& run);
Done write_hosts(const Settings& settings, const supervisor::WriteHosts& wanted);

// One sentence if these settings cannot work; otherwise empty.
std::string setup_fault(const Settings& settings);
// What docker/image/make-database needs to know. Empty if plain initdb can make the data.
std::map<std::string, std::string> creation_settings(const Settings& settings);

}  // namespace fluxpg::runtime
