#include "supervisor/daemon/config/render/etcd.hpp"

#include <yaml-cpp/yaml.h>

#include "supervisor/daemon/config/render/yaml.hpp"

namespace fluxpg::render {
namespace {

std::string url(const char* scheme, const std::string& address, std::uint16_t port) {
  return std::string(scheme) + "://" + address + ":" + std::to_string(port);
}

// etcd also listens on the host's client port, unless the peers' port has the same number.
// The advertised client URL has the host's port. In this container its name leads to the
// container's own interface, and Patroni uses this URL for its own etcd.
std::string client_listeners(const daemon::Settings& s, const daemon::Self& self) {
  std::string urls = url("http", s.etcd_local_address, s.ports.etcd_client);
  urls.append(",").append(url("https", self.listen, s.ports.etcd_client));
  const std::uint16_t host_port = s.host_ports.etcd_client;
  if (host_port != s.ports.etcd_client && host_port != s.ports.etcd_peer)
    urls.append(",").append(url("https", self.listen, host_port));
  return urls;
}

void security(YAML::Emitter& out, const char* section, const daemon::TlsFiles& tls, bool peers) {
  out << YAML::Key << section << YAML::Value << YAML::BeginMap;
  text(out, "cert-file", tls.server_certificate);
  text(out, "key-file", tls.server_key);
  if (peers) {
    // etcd 3.4 ignores these two, and uses the server's pair. It then only accepts a peer whose
    // address is in its certificate.
    text(out, "client-cert-file", tls.client_certificate);
    text(out, "client-key-file", tls.client_key);
  }
  text(out, "trusted-ca-file", tls.ca);
  out << YAML::Key << "client-cert-auth" << YAML::Value << true << YAML::EndMap;
}

}  // namespace

std::string etcd_yml(const daemon::Settings& s, const daemon::Self& self,
                     const supervisor::RunEtcd& run) {
  std::string initial_cluster;
  for (const auto& [name, peer_url] : run.initial_cluster) {
    if (!initial_cluster.empty())
      initial_cluster += ',';
    initial_cluster.append(name).append("=").append(peer_url);
  }
  YAML::Emitter out;
  out << YAML::BeginMap;
  text(out, "name", run.name);
  text(out, "data-dir", s.etcd_data_dir);
  text(out, "listen-peer-urls", url("https", self.listen, s.ports.etcd_peer));
  text(out, "listen-client-urls", client_listeners(s, self));
  text(out, "initial-advertise-peer-urls", run.peer_url);
  text(out, "advertise-client-urls", run.client_url);
  text(out, "initial-cluster", initial_cluster);
  text(out, "initial-cluster-state", run.new_cluster ? "new" : "existing");
  text(out, "initial-cluster-token", run.token);
  // fluxpg and Patroni use the gRPC gateway. With a configuration file, it is off by default.
  out << YAML::Key << "enable-grpc-gateway" << YAML::Value << true;
  out << YAML::Key << "pre-vote" << YAML::Value << true;
  out << YAML::Key << "strict-reconfig-check" << YAML::Value << true;
  text(out, "auto-compaction-mode", "periodic");
  text(out, "auto-compaction-retention", "1h");
  out << YAML::Key << "quota-backend-bytes" << YAML::Value
      << (std::uint64_t{s.etcd_quota_mb} << 20);
  out << YAML::Key << "heartbeat-interval" << YAML::Value << to_ms(s.etcd_heartbeat);
  out << YAML::Key << "election-timeout" << YAML::Value << to_ms(s.etcd_election);
  text(out, "logger", "zap");
  out << YAML::Key << "log-outputs" << YAML::Value << YAML::Flow << YAML::BeginSeq << "stderr"
      << YAML::EndSeq;
  security(out, "client-transport-security", etcd_tls(s), false);
  security(out, "peer-transport-security", etcd_tls(s), true);
  out << YAML::EndMap;
  return std::string(out.c_str()) + "\n";
}

}  // namespace fluxpg::render
