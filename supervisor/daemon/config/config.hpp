// Defines the daemon's settings, and reads them from a YAML file and the environment.
#pragma once

#include <fluxpg/contract.h>

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/expected.hpp"
#include "base/time.hpp"
#include "discovery/listing.hpp"
#include "gossip/core/config.hpp"
#include "gossip/core/member.hpp"
#include "supervisor/core/interface/agent_config.hpp"
#include "supervisor/core/interface/placement.hpp"
#include "supervisor/core/interface/upgrade.hpp"

namespace fluxpg::daemon {

// A new object has the default values. config_table.cpp has a row for each setting, with its names,
// range and meaning.
struct Settings {
  std::string app = "myapp-postgres";
  gossip::Ports ports;  // on which this node listens
  // The host's ports that lead to them; load_settings replaces each 0.
  gossip::Ports host_ports{0, 0, 0, 0, 0};
  std::uint16_t primary_port = 5433;  // HAProxy's port for applications; leads to the primary
  std::uint16_t replica_port = 5434;
  std::uint16_t pool_port = 6432;
  bool local_reads = false;
  std::string primary_on;  // empty: as suits the cluster's age
  Duration move_after = supervisor::PlacementSettings{}.move_after;
  Duration move_rest = supervisor::PlacementSettings{}.move_rest;
  Duration replica_max_lag = seconds(10);
  std::string superuser_password;
  std::string replication_password;
  // The active one is first; load_settings adds the default if there is none.
  std::vector<std::string> secrets;
  bool secret_is_password = false;  // CLUSTER_SECRET is not set
  // That the database accepted before this start; empty: not known.
  std::string kept_replication_password;
  std::vector<std::string> warnings;                    // about the variables
  std::map<std::string, std::string> secret_variables;  // also those of the backups
  std::string evictions = "enforce";
  std::string synchronous = "quorum";
  std::string recovery = "automatic";
  std::string failover = "verdict";
  Duration sick_after = seconds(8);
  Duration check_pages_every = std::chrono::hours(7 * 24);
  std::uint16_t metrics_port = 9187;  // 0: off
  std::string alert_webhook;
  std::string alert_format;
  Duration alert_after = seconds(60);

  std::string nodes;  // as discovery::nodes_text writes them; empty: the Flux API lists the nodes
  std::vector<std::string> trusted_networks = {"10.0.0.0/8", "100.64.0.0/10", "172.16.0.0/12",
                                               "192.168.0.0/16", "198.18.0.0/15"};
  std::string advertise_address;
  std::string listen_address;
  std::string flux_node_host_ip;
  std::string hostinfo_url = "http://fluxnode.service:16101/hostinfo";
  std::vector<std::string> flux_urls = {"https://api.runonflux.io"};
  Duration flux_poll_period = seconds(60);
  Duration flux_deadline = seconds(8);

  std::string data_dir = FLUXPG_DAEMON_DATA;
  std::string status_socket = FLUXPG_STATUS_SOCKET;
  std::string hosts_file = "/etc/hosts";
  std::string supervisor_socket = FLUXPG_SUPERVISOR_SOCKET;
  std::string log_file;
  std::string log_level = "info";

  std::string etcd_data_dir = FLUXPG_ETCD_VOLUME "/data";
  std::string etcd_config_file = FLUXPG_ETCD_CONFIG;
  std::string etcd_tls_dir = "/etc/fluxpg/tls";
  std::string etcd_local_address = "127.0.0.1";
  std::string etcd_user = "etcd";
  Duration etcd_heartbeat = milliseconds(100);
  Duration etcd_election = milliseconds(1000);
  std::uint32_t etcd_quota_mb = 2048;

  bool patroni_manage = true;
  std::string patroni_config_file = FLUXPG_PATRONI_CONFIG;
  std::string patroni_user = "postgres";
  std::string haproxy_config_file = FLUXPG_HAPROXY_SERVERS;
  std::string haproxy_socket = FLUXPG_HAPROXY_SOCKET;
  std::string postgres_data_dir = FLUXPG_DATA_VOLUME;
  std::string postgres_bin_dir;
  std::uint32_t postgres_major = 17;
  std::string postgres_version;
  Duration upgrade_after = supervisor::UpgradeSettings{}.calm_for;
  std::string dumps = "auto";
  std::string dumps_of_flux;
  Duration dumps_every = std::chrono::hours(24);
  std::string database;  // created at the first start
  std::string user;
  std::string user_password;
  std::string initdb_args;
  std::string import_from;
  bool import_follow = false;
  bool restores = false;  // RESTORE is set. Only the backup program reads its value
  std::string expected_system_id;
  std::string new_database_until;
  bool accepts_public_secrets = false;
  std::string postgres_settings;
  std::string postgres_check_program = "/usr/local/bin/check-settings";
  std::string setup_dir = "/docker-entrypoint-initdb.d";
  std::string setup_program = "/usr/local/bin/set-up-database";

  supervisor::MembershipSettings rules;
  gossip::Config gossip;
  discovery::ListingConfig listing;
};

// True if PostgreSQL, Patroni, etcd, gossip or HAProxy listens on this port, or will.
bool is_port_of_cluster(const Settings& settings, std::uint16_t port);

// Of a day such as "2026-12-24", in UTC. nullopt: the text is no day.
std::optional<WallPoint> end_of_day(const std::string& day);

using Environment = std::function<std::optional<std::string>(const std::string& name)>;

struct Loaded {
  Settings settings;
  // YAML name -> "environment" or "FILE:LINE"; absent: default.
  std::map<std::string, std::string> sources;
};

// Reads the file, unless `file` is empty, then the environment, which overrides it. An empty
// variable counts as not set.
// The error is one sentence.
Expected<Loaded, std::string> load_settings(const std::string& file,
                                            const Environment& environment);

// Every setting with its value and source as commented YAML; secrets are shown as ***.
std::string effective_text(const Loaded& loaded);
// Every setting with its names, default, allowed values and meaning, as a Markdown table.
std::string reference_text();

// What no log and no status may show.
std::vector<std::string> all_secrets(const Settings& settings);

}  // namespace fluxpg::daemon
