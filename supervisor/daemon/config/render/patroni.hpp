// Writes Patroni's configuration file, for Patroni 3 and 4. It has passwords, so it needs mode 0600
// and the owner postgres.
#pragma once

#include <fluxpg/contract.h>

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/endpoint.hpp"
#include "supervisor/daemon/config/render/etcd.hpp"

namespace fluxpg::render {

struct PatroniInputs {
  std::string app;                     // Patroni's scope
  std::string name;                    // node name
  std::string address;                 // IPv4 address at which peers reach this node
  std::string postgres_host;           // at which other nodes reach PostgreSQL: `address` or a name
  std::uint16_t postgres_port = 5432;  // in the container
  std::uint16_t patroni_port = 8008;
  std::uint16_t host_postgres_port = 5432;  // the host's port that leads to postgres_port
  std::uint16_t host_patroni_port = 8008;
  std::vector<Endpoint> etcd_hosts;  // host names; this node's etcd is first
  TlsFiles tls;                      // only the CA and the client's pair are used
  std::string postgres_ca;           // path; this CA signed the certificates of all nodes
  std::string postgres_certificate;  // PostgreSQL and Patroni show it to every client
  std::string postgres_key;
  std::string superuser_password;
  std::string replication_password;
  std::string pg_major = "17";
  bool quorum_commit = true;
  bool strict_commit = false;
  bool local_reads = false;
  bool keeps_data = false;      // Patroni must not rewind or delete it
  std::string postgresql_conf;  // path of the file with PostgreSQL's settings for this machine
  std::map<std::string, std::string> parameters = {};  // PostgreSQL's settings in a new cluster
  std::string data_dir = FLUXPG_DATA_VOLUME;
  // For make-database; empty: plain initdb is enough.
  std::map<std::string, std::string> creation = {};
  std::string standing = {};               // empty: an eligible voter
  std::vector<std::string> departed = {};  // nodes whose replication slots may go
  // A command that Patroni runs in a new database, before any client or standby can reach it.
  std::string after_creation = {};
  bool restores = false;         // a new database comes from the backup repository
  std::int64_t alone_under = 0;  // these two are as in RunPatroni
  bool leaves = false;
};

std::string patroni_yml(const PatroniInputs& inputs);

}  // namespace fluxpg::render
