#include "supervisor/daemon/config/render/patroni.hpp"

#include <fluxpg/contract.h>
#include <yaml-cpp/yaml.h>

#include "supervisor/core/record/patroni_config.hpp"
#include "supervisor/daemon/config/render/postgresql.hpp"
#include "supervisor/daemon/config/render/yaml.hpp"

namespace fluxpg::render {
namespace {

class Map {
 public:
  Map(YAML::Emitter& out, const char* key) : out_(out) {
    out_ << YAML::Key << key << YAML::Value << YAML::BeginMap;
  }
  ~Map() { out_ << YAML::EndMap; }
  Map(const Map&) = delete;
  Map& operator=(const Map&) = delete;

 private:
  YAML::Emitter& out_;
};

template <class T>
void plain(YAML::Emitter& out, const char* key, T value) {
  out << YAML::Key << key << YAML::Value << value;
}

void list(YAML::Emitter& out, const char* key, const std::vector<std::string>& values) {
  out << YAML::Key << key << YAML::Value << YAML::BeginSeq;
  for (const std::string& value : values)
    out << YAML::DoubleQuoted << value;
  out << YAML::EndSeq;
}

std::string at(const std::string& address, std::uint16_t port) {
  return to_text(Endpoint{address, port});
}

// Patroni's REST API is behind HAProxy (database/proxy/node.cfg), which has the same port on the
// other addresses. Patroni needs a certificate, because otherwise it tells its peers to use plain
// HTTP.
void rest_api(YAML::Emitter& out, const PatroniInputs& in) {
  const daemon::PostgresTls tls = postgres_tls(in.settings);
  {
    const Map section(out, "restapi");
    text(out, "listen", at(FLUXPG_PATRONI_ADDRESS, in.settings.ports.patroni));
    text(out, "connect_address", at(in.self.address, in.settings.host_ports.patroni));
    text(out, "certfile", tls.certificate);
    text(out, "keyfile", tls.key);
    const Map authentication(out, "authentication");
    text(out, "username", "postgres");
    text(out, "password", in.settings.superuser_password);
  }
  const Map section(out, "ctl");  // how Patroni and patronictl ask other nodes
  text(out, "cacert", tls.ca);
  text(out, "certfile", tls.certificate);
  text(out, "keyfile", tls.key);
}

void etcd(YAML::Emitter& out, const PatroniInputs& in) {
  const Map section(out, "etcd3");
  std::vector<std::string> hosts;
  for (const Endpoint& host : in.run.etcd_hosts)
    hosts.push_back(to_text(host));
  list(out, "hosts", hosts);
  text(out, "protocol", "https");
  text(out, "cacert", in.tls.ca);
  text(out, "cert", in.tls.client_certificate);
  text(out, "key", in.tls.client_key);
}

// Patroni reads this section only when it creates the cluster. Later the values are in etcd, where
// `patronictl edit-config` changes them. The remover keeps some of them up to date
// (supervisor/core/record/patroni_config.hpp).
void bootstrap(YAML::Emitter& out, const PatroniInputs& in) {
  const Map section(out, "bootstrap");
  {
    const Map dcs(out, "dcs");
    // Without a fast failover, a dead primary is replaced when its leader key expires. Patroni's
    // defaults (30, 10 and 10) would make that 10 s longer.
    // `ttl` must be at least loop_wait + 2 × retry_timeout.
    plain(out, "ttl", 20);
    plain(out, "loop_wait", 5);
    plain(out, "retry_timeout", 5);
    const bool quorum_commit = in.settings.synchronous != "off";
    if (quorum_commit)
      text(out, "synchronous_mode", "quorum");
    if (in.run.strict_commit)
      plain(out, "synchronous_mode_strict", true);
    plain(out, "maximum_lag_on_failover", record::maximum_lag_on_failover(quorum_commit));
    const Map postgresql(out, "postgresql");
    plain(out, "use_pg_rewind", true);
    plain(out, "use_slots", true);
    const Map parameters(out, "parameters");
    text(out, "wal_level", "replica");
    text(out, "hot_standby", "on");
    text(out, "wal_log_hints", "on");
    // A client occupies a connection even before it has proved its password. HAProxy keeps some of
    // them free (database/proxy/node.cfg).
    text(out, "max_connections", std::to_string(kMaxConnections));
    for (const char* name : record::kReplicationLimits)
      text(out, name, record::kAmpleReplication);
    for (const auto& [name, value] : in.run.parameters)
      text(out, name.c_str(), value);
  }
  if (in.run.restores) {
    text(out, "method", "restore");
    const Map method(out, "restore");
    text(out, "command", "/usr/local/bin/backup restore");
    plain(out, "no_params", true);
  }
  if (!in.after_creation.empty())
    text(out, "post_bootstrap", in.after_creation);
  out << YAML::Key << "initdb" << YAML::Value << YAML::BeginSeq;
  out << YAML::BeginMap;
  text(out, "encoding", "UTF8");
  out << YAML::EndMap << YAML::BeginMap;
  text(out, "locale", "C.UTF-8");
  out << YAML::EndMap << "data-checksums" << YAML::EndSeq;
}

// With these settings, a login at a fake server fails before that server gets anything that depends
// on the password.
void account(YAML::Emitter& out, const char* key, const char* user, const std::string& password,
             const PatroniInputs& in, const char* channel_binding) {
  const Map section(out, key);
  text(out, "username", user);
  text(out, "password", password);
  text(out, "sslmode", "verify-ca");
  text(out, "sslrootcert", postgres_tls(in.settings).ca);
  text(out, "channel_binding", channel_binding);
  // Saves a round trip when a standby turns to a new primary.
  if (std::string(key) == "replication" && in.pg_major >= "17")
    text(out, "sslnegotiation", "direct");
}

// Who may log in:
// - Over the socket, root and postgres of this container are the superuser without a password,
//   because the kernel proves who they are. `docker exec CONTAINER psql -U postgres` uses this.
// - HAProxy is the role fluxpg_pool there, with which the pools look up passwords.
// - The router of local reads shows a ticket, which the module checks. It runs as pgbouncer, and
//   looks up passwords as fluxpg_pool.
// - All other logins need a password, also for replication.
// - HAProxy connects from addresses of its own for clients that are neither nodes nor in a trusted
//   network. They cannot be the superuser.
void access(YAML::Emitter& out, const PatroniInputs& in) {
  const auto rejects = [](const std::string& address) {
    return "host all postgres " + address + "/32 reject";
  };
  std::vector<std::string> rules(
      {"local all postgres peer map=fluxpg", "local postgres fluxpg_pool peer map=fluxpg",
       "local all fluxpg_pool reject", "local all all scram-sha-256",
       "local replication postgres peer map=fluxpg", "local replication all scram-sha-256",
       "host all fluxpg_pool all reject", rejects(FLUXPG_FROM_UNTRUSTED),
       rejects(FLUXPG_FROM_UNTRUSTED_OF_NODES), "host replication replicator all scram-sha-256",
       "host all all all scram-sha-256"});
  if (in.settings.local_reads)
    rules.insert(rules.begin(), "local all " FLUXPG_TICKET_ROLE " trust");
  list(out, "pg_hba", rules);
  std::vector<std::string> identities{"fluxpg root postgres", "fluxpg postgres postgres",
                                      "fluxpg haproxy fluxpg_pool"};
  if (in.settings.local_reads)
    identities.emplace_back("fluxpg pgbouncer fluxpg_pool");
  list(out, "pg_ident", identities);
}

void postgresql(YAML::Emitter& out, const PatroniInputs& in) {
  const daemon::PostgresTls tls = postgres_tls(in.settings);
  const std::string& host = in.run.by_name ? in.self.name : in.self.address;
  const Map section(out, "postgresql");
  // HAProxy listens on the other addresses.
  text(out, "listen", at("127.0.0.1", in.settings.ports.postgres));
  text(out, "connect_address", at(host, in.settings.host_ports.postgres));
  text(out, "data_dir", in.settings.postgres_data_dir);
  text(out, "bin_dir", "/usr/lib/postgresql/" + in.pg_major + "/bin");
  if (!in.creation.empty()) {
    const Map programs(out, "bin_name");
    text(out, "initdb", "/usr/local/bin/make-database");
  }
  text(out, "pgpass", FLUXPG_POSTGRES_HOME "/.pgpass_patroni");
  plain(out, "use_unix_socket", true);
  // Otherwise the node would stay down.
  plain(out, "remove_data_directory_on_rewind_failure", !in.keeps_data);
  if (in.keeps_data) {
    plain(out, "use_pg_rewind", false);
    plain(out, "remove_data_directory_on_diverged_timelines", false);
  }
  text(out, "custom_conf", in.postgresql_conf);
  {
    const Map basebackup(out, "basebackup");
    // Otherwise a new replica waits for half a minute before it copies anything.
    text(out, "checkpoint", "fast");
  }
  {
    const Map authentication(out, "authentication");
    // It also logs in over the socket, without TLS.
    account(out, "superuser", "postgres", in.settings.superuser_password, in, "prefer");
    account(out, "replication", "replicator", in.settings.replication_password, in, "require");
    // pg_rewind's role can read any file of the database, like the replication role. So it has the
    // same password.
    account(out, "rewind", "rewind", in.settings.replication_password, in, "require");
  }
  {
    const Map parameters(out, "parameters");
    text(out, "unix_socket_directories", FLUXPG_POSTGRES_RUN);
    text(out, "password_encryption", "scram-sha-256");
    text(out, "ssl", "on");
    text(out, "ssl_cert_file", tls.certificate);
    text(out, "ssl_key_file", tls.key);
  }
  access(out, in);
}

}  // namespace

std::string patroni_yml(const PatroniInputs& in) {
  YAML::Emitter out;
  out << YAML::BeginMap;
  text(out, "scope", in.settings.app);
  text(out, "namespace", "/service/");
  text(out, "name", in.self.name);
  rest_api(out, in);
  etcd(out, in);
  bootstrap(out, in);
  postgresql(out, in);
  if (!in.run.standing.empty() || in.run.leaves) {
    const Map section(out, "tags");
    if (!in.run.standing.empty())
      text(out, "standing", in.run.standing);
    if (in.run.leaves)
      plain(out, "nosync", true);
  }
  if (in.run.alone_under != 0)
    plain(out, "alone_under", in.run.alone_under);
  if (!in.run.departed.empty())
    list(out, "departed", in.run.departed);
  if (!in.creation.empty()) {
    const Map section(out, "fluxpg");
    for (const auto& [name, value] : in.creation)
      text(out, name.c_str(), value);
  }
  {
    const Map watchdog(out, "watchdog");
    text(out, "mode", "off");
  }
  out << YAML::EndMap;
  return std::string(out.c_str()) + "\n";
}

}  // namespace fluxpg::render
