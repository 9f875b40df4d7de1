#include "supervisor/daemon/clients/etcd_config.hpp"

namespace fluxpg::daemon {

Expected<bool, std::string> write_etcd_config(const Settings& settings, const Self& self,
                                              const supervisor::RunEtcd& run) {
  render::EtcdInputs in;
  in.name = run.name;
  in.data_dir = settings.etcd_data_dir;
  in.interface_address = self.listen;
  in.loopback_address = settings.etcd_local_address;
  in.client_port = settings.ports.etcd_client;
  in.peer_port = settings.ports.etcd_peer;
  in.host_client_port = settings.host_ports.etcd_client;
  in.peer_url = run.peer_url;
  in.client_url = run.client_url;
  in.initial_cluster = run.initial_cluster;
  in.new_cluster = run.new_cluster;
  in.token = run.token;
  in.tls = etcd_tls(settings);
  in.heartbeat = settings.etcd_heartbeat;
  in.election = settings.etcd_election;
  in.quota_bytes = std::uint64_t{settings.etcd_quota_mb} << 20;
  return write_if_changed(settings.etcd_config_file, render::etcd_yml(in), settings.etcd_user);
}

bool etcd_listens_on(const Settings& settings, const std::string& interface_address) {
  const auto content = read_file(settings.etcd_config_file);
  return !content || content->find("https://" + interface_address + ":" +
                                   std::to_string(settings.ports.etcd_peer)) != std::string::npos;
}

}  // namespace fluxpg::daemon
