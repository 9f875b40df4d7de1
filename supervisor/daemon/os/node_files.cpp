#include "supervisor/daemon/os/node_files.hpp"

#include <fluxpg/contract.h>
#include <unistd.h>

#include <array>
#include <climits>
#include <set>

#include "base/text.hpp"
#include "supervisor/daemon/config/render/certificates.hpp"

namespace fluxpg::daemon {

namespace {

constexpr mode_t kPrivate = 0600;

// The names under which applications reach this node. Port 5433 shows the certificate of another
// node, so each has all of NODES.
std::set<std::string> names_for_applications(const Settings& settings) {
  // The service and the container in our Compose files.
  std::set<std::string> names = {"pg", "fluxpg"};
  std::array<char, HOST_NAME_MAX + 1> own{};
  if (::gethostname(own.data(), own.size() - 1) == 0) {
    // Flux calls the host after its component, and the container after its component and its app.
    names.emplace(own.data());
    if (!settings.flux_node_host_ip.empty())
      names.insert("flux" + std::string(own.data()) + "_" + settings.app);
  }
  for (const std::string& entry : words_of(settings.nodes, ", "))
    names.insert(entry);
  return names;
}

std::string digest_of_pairs(const Settings& settings) {
  std::string all;
  for (const std::string pair : {"/server", "/client", "/patroni", "/postgres"}) {
    for (const char* part : {".crt", ".key"})
      all += read_file(settings.etcd_tls_dir + pair + part).value_or("") + "\n";
  }
  return std::to_string(std::hash<std::string>()(all)) + "\n";
}

struct TlsFile {
  std::string path;
  std::string content;
  mode_t mode = 0644;
  std::string owner = {};
};

Done write_each(std::initializer_list<TlsFile> files) {
  for (const TlsFile& file : files) {
    if (Done done = write_atomically(file.path, file.content, file.mode, file.owner); !done)
      return done;
  }
  return {};
}

}  // namespace

Expected<ClusterKeys, std::string> derive_cluster_keys(const Settings& settings) {
  ClusterKeys keys;
  for (const auto& secret : settings.secrets) {
    const auto master = net::derive_master_key(secret, settings.app);
    if (!master)
      return unexpected(master.error());
    keys.curve.push_back(net::curve_keys(*master));
    keys.ca_seeds.push_back(net::ca_seed(*master));
    keys.postgres_ca_seeds.push_back(net::postgres_ca_seed(*master));
  }
  return keys;
}

Done write_certificates(const Settings& settings, const ClusterKeys& keys, const Self& self,
                        std::uint64_t serial) {
  std::string trusted;
  std::string trusted_by_clients;
  for (const auto& seed : keys.ca_seeds)
    trusted += render::ca_certificate(seed, settings.app);
  for (const auto& seed : keys.postgres_ca_seeds)
    trusted_by_clients += render::postgres_ca_certificate(seed, settings.app);
  std::vector<std::string> addresses = {self.address};
  for (const auto& other : {self.listen, settings.etcd_local_address}) {
    if (other != self.address && other != "127.0.0.1")
      addresses.push_back(other);
  }
  // Identifies the certificates: purpose, name and addresses.
  std::string made_for = "etcd postgres " + self.host_name;
  std::set<std::string> reached_at = names_for_applications(settings);
  reached_at.insert(addresses.begin(), addresses.end());
  for (const auto& address : addresses)
    made_for.append(" ").append(address);
  for (const auto& name : reached_at)
    made_for.append(" ").append(name);
  made_for.append("\n").append(render::ca_certificate(keys.ca_seeds.front(), settings.app));

  const TlsFiles etcd = etcd_tls(settings);
  const TlsFiles patroni = patroni_tls(settings);
  const PostgresTls postgres = postgres_tls(settings);
  const std::string marker = settings.etcd_tls_dir + "/made-for";
  Done done = make_directories(settings.etcd_tls_dir, 0755);
  if (done)
    done = write_each({{etcd.ca, trusted}, {postgres.ca, trusted_by_clients}});
  if (!done || read_file(marker) == made_for + digest_of_pairs(settings))
    return done;

  const auto [server, client] =
      render::mint(keys.ca_seeds.front(), settings.app, self.host_name, addresses, serial);
  const render::Pair database =
      render::mint_postgres(keys.postgres_ca_seeds.front(), settings.app, self.host_name,
                            {reached_at.begin(), reached_at.end()}, serial);
  done = write_each({{etcd.server_certificate, server.certificate},
                     {etcd.server_key, server.key, kPrivate, settings.etcd_user},
                     {etcd.client_certificate, client.certificate},
                     {etcd.client_key, client.key, kPrivate, settings.etcd_user},
                     {patroni.client_certificate, client.certificate},
                     {patroni.client_key, client.key, kPrivate, settings.patroni_user},
                     {postgres.certificate, database.certificate},
                     {postgres.key, database.key, kPrivate, settings.patroni_user}});
  // Written last, so that a crash before this creates them again.
  return done ? write_atomically(marker, made_for + digest_of_pairs(settings), 0644) : done;
}

bool has_pool(const Settings& settings) {
  return settings.patroni_manage && is_there(FLUXPG_POOL_RUN);
}

}  // namespace fluxpg::daemon
