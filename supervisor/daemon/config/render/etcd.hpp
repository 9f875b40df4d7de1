// Writes etcd's configuration file, for etcd 3.4 and 3.5.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "base/time.hpp"

namespace fluxpg::render {

// Paths of the files for etcd or Patroni. certificates.hpp says why there are two pairs.
struct TlsFiles {
  std::string ca;
  std::string server_certificate;
  std::string server_key;
  std::string client_certificate;
  std::string client_key;
};

struct EtcdInputs {
  std::string name;
  std::string data_dir;
  std::string interface_address;  // IPv4 address of the container's interface, for https
  std::string loopback_address = "127.0.0.1";  // for plain http, which listens nowhere else
  std::uint16_t client_port = 2379;            // in the container
  std::uint16_t peer_port = 2380;
  std::uint16_t host_client_port = 2379;  // the host's port that leads to client_port
  std::string peer_url;                   // advertised: https://HOST_NAME:HOST_ETCD_PEER_PORT
  std::string client_url;                 // advertised: https://HOST_NAME:HOST_ETCD_CLIENT_PORT
  std::vector<std::pair<std::string, std::string>> initial_cluster;  // name, peer URL
  bool new_cluster = false;
  std::string token;
  TlsFiles tls;
  Duration heartbeat = milliseconds(100);  // etcd recommends about one round trip
  // At least 5 heartbeats; shorter: faster failover, but more needless elections.
  Duration election = milliseconds(1000);
  // A larger database is read-only (NOSPACE); at most 8 GiB.
  std::uint64_t quota_bytes = 2ULL << 30;
};

std::string etcd_yml(const EtcdInputs& inputs);

}  // namespace fluxpg::render
