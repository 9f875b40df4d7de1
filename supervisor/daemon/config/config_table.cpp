// Lists all settings. Validation, messages and the reference use this table, so they cannot
// disagree.
#include "supervisor/daemon/config/config_table.hpp"

namespace fluxpg::daemon {

namespace {

constexpr std::int64_t kMs = 1'000'000;
constexpr std::int64_t kS = 1000 * kMs;
constexpr std::int64_t kMin = 60 * kS;
constexpr std::int64_t kHour = 60 * kMin;

// Creates a function that returns the setting's field, also in a nested struct.
// NOLINTBEGIN(bugprone-macro-parentheses)
#define AT(member)            \
  [](Settings & s) -> auto& { \
    return s.member;          \
  }
// NOLINTEND(bugprone-macro-parentheses)

constexpr Row text(const char* name, const char* env, Kind kind, Field field, const char* help) {
  return {name, env, kind, field, 0, 0, "", help};
}
constexpr Row choice(const char* name, const char* env, Field field, const char* choices,
                     const char* help) {
  return {name, env, Kind::kChoice, field, 0, 0, choices, help};
}
constexpr Row port(const char* name, const char* env, Field field, const char* help) {
  return {name, env, Kind::kPort, field, 1, 65535, "", help};
}
constexpr Row number(const char* name, const char* env, Field field, std::int64_t least,
                     std::int64_t most, const char* help) {
  return {name, env, Kind::kNumber, field, least, most, "", help};
}
constexpr Row time(const char* name, const char* env, Field field, std::int64_t least,
                   std::int64_t most, const char* help) {
  return {name, env, Kind::kDuration, field, least, most, "", help};
}

constexpr Row kRows[] = {
    text("app_name", "APP_NAME|FLUX_APP_NAME", Kind::kName, AT(app),
         "the name of the cluster; on Flux, that of the app"),
    text("cluster_secret", "CLUSTER_SECRET", Kind::kSecrets, AT(secrets),
         "keys of gossip and of etcd's TLS come from it; several: the first is active; "
         "default: postgres.replication_password"),
    choice("evictions", "EVICTIONS", AT(evictions), "enforce|shadow",
           "shadow: this node votes, but never adds or removes a member"),
    text("nodes", "NODES", Kind::kNodes, AT(nodes),
         "all machines of the cluster; default: ask the Flux API"),
    text("advertise_address", "ADVERTISE_ADDRESS", Kind::kAddress, AT(advertise_address),
         "own address as peers reach it; default: find it in NODES, or ask Flux"),
    text("listen_address", "", Kind::kAddress, AT(listen_address),
         "where gossip, etcd and Patroni listen; default: the advertised address if an "
         "interface has it, else the first interface's"),
    text("data_dir", "DATA_DIR", Kind::kPath, AT(data_dir),
         "identity and promises; must lie on etcd's volume"),
    text("status_socket", "STATUS_SOCKET", Kind::kPath, AT(status_socket), "where fluxpgctl asks"),
    text("hosts_file", "", Kind::kPath, AT(hosts_file),
         "the names of all nodes are kept in a block of it"),
    port("ports.postgres", "POSTGRES_PORT", AT(ports.postgres), "PostgreSQL"),
    port("ports.patroni", "PATRONI_API_PORT", AT(ports.patroni), "Patroni's REST API"),
    port("ports.etcd_client", "ETCD_CLIENT_PORT", AT(ports.etcd_client), "etcd, for clients"),
    port("ports.etcd_peer", "ETCD_PEER_PORT", AT(ports.etcd_peer), "etcd, for its peers"),
    port("ports.gossip", "GOSSIP_PORT", AT(ports.gossip), "fluxpgd, for its peers"),
    port("ports.primary", "PRIMARY_PORT", AT(primary_port),
         "for applications: always leads to the primary"),
    port("ports.replica", "REPLICA_PORT", AT(replica_port),
         "for applications: leads to a replica, if there is one"),
    port("host_ports.postgres", "HOST_POSTGRES_PORT", AT(host_ports.postgres),
         "as peers reach it; default: the same number"),
    port("host_ports.patroni", "HOST_PATRONI_API_PORT", AT(host_ports.patroni),
         "as peers reach it; default: the same number"),
    port("host_ports.etcd_client", "HOST_ETCD_CLIENT_PORT", AT(host_ports.etcd_client),
         "as peers reach it; default: the same number"),
    port("host_ports.etcd_peer", "HOST_ETCD_PEER_PORT", AT(host_ports.etcd_peer),
         "as peers reach it; default: the same number"),
    port("host_ports.gossip", "HOST_GOSSIP_PORT", AT(host_ports.gossip),
         "as peers reach it; default: the same number"),

    text("postgres.superuser_password", "POSTGRES_SUPERUSER_PASSWORD", Kind::kPassword,
         AT(superuser_password), "required"),
    text("postgres.replication_password", "POSTGRES_REPLICATION_PASSWORD", Kind::kPassword,
         AT(replication_password), "required"),
    text("postgres.trusted_networks", "TRUSTED_NETWORKS", Kind::kNetworks, AT(trusted_networks),
         "from which the superuser may log in, besides the nodes; 0.0.0.0/0 is everywhere"),
    text("postgres.database", "POSTGRES_DB", Kind::kText, AT(database),
         "made at the first start; default: as postgres.user"),
    text("postgres.user", "POSTGRES_USER", Kind::kText, AT(user),
         "an ordinary role that owns it; default: postgres owns it"),
    text("postgres.password", "POSTGRES_PASSWORD", Kind::kPassword, AT(user_password),
         "of postgres.user; without that role the default of postgres.superuser_password"),
    text("postgres.initdb_args", "POSTGRES_INITDB_ARGS", Kind::kText, AT(initdb_args),
         "encoding and locales of a new cluster"),
    text("postgres.expected_system_id", "EXPECTED_POSTGRES_SYSTEM_ID", Kind::kText,
         AT(expected_system_id), "if set, no empty database is ever made"),
    text("postgres.new_database_until", "NEW_DATABASE_UNTIL", Kind::kDay, AT(new_database_until),
         "after this day, an empty database needs `fluxpgctl found --new-database`"),
    text("postgres.accept_public_secrets", "ACCEPT_PUBLIC_SECRETS", Kind::kFlag,
         AT(accepts_public_secrets), "make a new database although the Flux API shows its secrets"),
    text("postgres.import_from", "IMPORT_FROM", Kind::kPassword, AT(import_from),
         "URL of a database that a new cluster copies"),
    text("postgres.import_follow", "IMPORT_FOLLOW", Kind::kFlag, AT(import_follow),
         "replicate from it until `fluxpgctl import finish`"),
    text("postgres.setup_dir", "", Kind::kPath, AT(setup_dir),
         "its scripts and SQL files run once, at the first start"),
    text("postgres.setup_program", "", Kind::kPath, AT(setup_program),
         "runs one step of the first start"),
    text("postgres.settings", "POSTGRES_SETTINGS", Kind::kText, AT(postgres_settings),
         "NAME=VALUE, separated by commas, or the path of a file with one on each line; "
         "the same on every node"),
    text("postgres.check_program", "", Kind::kPath, AT(postgres_check_program),
         "tells whether PostgreSQL starts with them"),
    choice("postgres.synchronous", "SYNCHRONOUS", AT(synchronous), "quorum|strict|off",
           "quorum: a commit waits for a standby, unless all are gone for good. strict: also then. "
           "off: faster, and a failover can lose commits"),
    time("rules.standby_wait", "STANDBY_WAIT", AT(rules.standby_wait), 10 * kS, 24 * kHour,
         "commits wait at most so long for a standby that may return"),
    time("postgres.sick_after", "SICK_AFTER", AT(sick_after), 5 * kS, kHour,
         "a primary that hangs for so long is replaced"),
    time("postgres.check_pages_every", "CHECK_PAGES_EVERY", AT(check_pages_every), 10 * kS,
         24 * 3650 * kHour,
         "the node reads all its tables and indexes once in this time, to find damaged pages"),
    choice("postgres.recovery", "RECOVERY", AT(recovery), "automatic|manual",
           "automatic: the survivors go on when lost nodes are gone for good. manual: they "
           "wait for an operator"),
    choice("postgres.failover", "FAILOVER", AT(failover), "verdict|expiry",
           "verdict: a dead primary is replaced once enough standbys agree. expiry: when "
           "Patroni's leader key expires"),
    text("postgres.data_dir", "PGDATA", Kind::kPath, AT(postgres_data_dir), "PostgreSQL's data"),
    text("postgres.bin_dir", "", Kind::kPath, AT(postgres_bin_dir),
         "default: /usr/lib/postgresql/MAJOR/bin"),
    number("postgres.major", "PG_MAJOR", AT(postgres_major), 9, 99,
           "the image's major version for a new database"),
    text("postgres.version", "POSTGRES_VERSION", Kind::kText, AT(postgres_version),
         "the major version for a new database. A higher one on all nodes upgrades the cluster"),
    time("postgres.upgrade_after", "UPGRADE_AFTER", AT(upgrade_after), 5 * kS, 24 * kHour,
         "all nodes must have worked for so long before that upgrade begins"),
    choice("postgres.dumps", "DUMPS", AT(dumps), "on|off|auto",
           "nightly dumps on the nodes' volumes. auto: on unless a repository has a "
           "recent backup"),
    text("postgres.dumps_of_flux", "BACKUP_ENABLED", Kind::kText, AT(dumps_of_flux),
         "true or false decides while DUMPS is auto"),
    time("postgres.dumps_every", "DUMPS_EVERY", AT(dumps_every), 10 * kS, 24 * 7 * kHour,
         "between two dumps, counted from 03:00 UTC"),

    text("patroni.manage", "", Kind::kFlag, AT(patroni_manage),
         "false: fluxpgd leaves Patroni alone"),
    text("patroni.config_file", "", Kind::kPath, AT(patroni_config_file), "written by fluxpgd"),
    text("patroni.user", "", Kind::kText, AT(patroni_user),
         "owner of that file, if fluxpgd is root and the user exists"),
    text("haproxy.config_file", "", Kind::kPath, AT(haproxy_config_file),
         "its ports and servers, written by fluxpgd"),
    text("haproxy.socket", "", Kind::kPath, AT(haproxy_socket),
         "where fluxpgd changes the servers of a running HAProxy"),
    time("haproxy.replica_max_lag", "REPLICA_MAX_LAG", AT(replica_max_lag), kS, 24 * kHour,
         "REPLICA_PORT skips a replica that is further behind"),
    port("pool.port", "POOL_PORT", AT(pool_port),
         "for applications: PgBouncer; off if another setting has this port"),
    text("pool.local_reads", "LOCAL_READS", Kind::kFlag, AT(local_reads),
         "the pool answers reads from this node's standby"),
    text("etcd.data_dir", "", Kind::kPath, AT(etcd_data_dir),
         "etcd's data; set aside by renaming, never deleted"),
    text("etcd.config_file", "", Kind::kPath, AT(etcd_config_file), "written by fluxpgd"),
    text("etcd.tls_dir", "", Kind::kPath, AT(etcd_tls_dir),
         "certificates and keys, written by fluxpgd"),
    text("etcd.local_address", "", Kind::kAddress, AT(etcd_local_address),
         "loopback address on which own etcd and Patroni answer"),
    text("etcd.user", "", Kind::kText, AT(etcd_user),
         "owner of etcd's files, if fluxpgd is root and the user exists"),
    time("etcd.heartbeat_interval", "", AT(etcd_heartbeat), 10 * kMs, 5 * kS,
         "shorter = more traffic"),
    time("etcd.election_timeout", "", AT(etcd_election), 50 * kMs, 50 * kS,
         "at least five heartbeats; longer = slower failover"),
    number("etcd.quota_mb", "", AT(etcd_quota_mb), 8, 8192,
           "of its database; swept at 80 %, full beyond it"),
    text("supervisor.socket", "", Kind::kPath, AT(supervisor_socket),
         "supervisord, which runs etcd and patroni"),
    text("log.file", "", Kind::kPath, AT(log_file),
         "rotated at 10 MB, three kept; default: standard output only"),
    choice("log.level", "LOG_LEVEL", AT(log_level), "debug|info|warning|error", "what is logged"),
    text("flux.api_url", "FLUX_API_URL", Kind::kUrl, AT(flux_urls),
         "comma-separated; asked in turn"),
    time("flux.poll_period", "", AT(flux_poll_period), kS, kHour,
         "between two polls of the listing"),
    time("flux.deadline", "", AT(flux_deadline), 500 * kMs, kMin, "for one answer"),
    text("flux.node_host_ip", "FLUX_NODE_HOST_IP", Kind::kText, AT(flux_node_host_ip),
         "set by Flux; may be out of date"),
    text("flux.hostinfo_url", "", Kind::kUrl, AT(hostinfo_url),
         "where a Flux host tells its own address"),
    time("listing.absence_window", "ABSENCE_WINDOW", AT(listing.absence_window), 10 * kS,
         24 * kHour,
         "absent this long = unlisted; unless it is set, 20 s suffice for a dead node on Flux"),
    number("listing.min_absences", "", AT(listing.min_absences), 2, 100,
           "and absent from this many good answers"),
    time("listing.fresh", "", AT(listing.fresh), 30 * kS, 24 * kHour,
         "an older answer says nothing any more; several polls long"),
    number("listing.max_addresses", "", AT(listing.max_addresses), 16, 65536, "bound"),
    number("listing.max_backends", "", AT(listing.max_backends), 1, 4096, "bound"),
    time("listing.memory", "", AT(listing.memory), 10 * kMin, 72 * kHour,
         "addresses not seen for longer are forgotten"),

    text("primary.on", "PRIMARY_ON", Kind::kPlaces, AT(primary_on),
         "where the primary moves by itself; default: clients, but off in a cluster that "
         "0.3.0 or older has created"),
    time("primary.move_after", "", AT(move_after), 10 * kS, 24 * kHour,
         "another node must be the better place for so long"),
    time("primary.move_rest", "", AT(move_rest), 10 * kS, 720 * kHour,
         "no move follows a planned switchover for so long"),

    number("metrics.port", "METRICS_PORT", AT(metrics_port), 0, 65535,
           "serves /metrics to trusted networks; 0: off"),
    text("alert.webhook", "ALERT_WEBHOOK", Kind::kPassword, AT(alert_webhook),
         "URL that gets the alerts"),
    text("alert.format", "ALERT_FORMAT", Kind::kText, AT(alert_format),
         "slack, discord, ntfy or json; default: by the URL"),
    time("alert.after", "ALERT_AFTER", AT(alert_after), kS, 24 * kHour,
         "a problem that lasts so long causes an alert"),

    number("rules.target_voters", "TARGET_VOTERS", AT(rules.target_voters), 1, 9,
           "more survive more failures and commit slower"),
    number("rules.expected_nodes", "EXPECTED_NODES", AT(rules.expected_nodes), 0, 100,
           "0: as many as NODES has, or `instances` of the Flux specification"),
    time("rules.dead_for_unlisted", "", AT(rules.dead_for_unlisted), 5 * kS, kHour,
         "agreed dead this long: an unlisted member goes"),
    time("rules.dead_for_unlisted_of_many", "", AT(rules.dead_for_unlisted_of_many), 5 * kS, kHour,
         "the same with more than five voters"),
    time("rules.dead_for_listed", "", AT(rules.dead_for_listed), 15 * kS, kHour,
         "the same for a listed one, if its eviction helps the cluster"),
    time("rules.listed_grace", "", AT(rules.listed_grace), kMin, 24 * kHour,
         "the same for a listed one otherwise"),
    time("rules.replacement_wait", "", AT(rules.replacement_wait), 0, kHour,
         "listed and alive this long = a replacement"),
    number("rules.budget", "", AT(rules.budget), 1, 9,
           "removed voters that may lack a replacement"),
    time("rules.ballot_bound", "", AT(rules.ballot_bound), kS, 30 * kS, "later votes do not count"),
    time("rules.evidence_wait", "", AT(rules.evidence_wait), 200 * kMs, 10 * kS,
         "how long a voter listens for the victim"),
    time("rules.statement_age", "", AT(rules.statement_age), kS, 30 * kS,
         "how fresh the victim's word about its etcd must be"),
    time("rules.silent_etcd_consent", "", AT(rules.silent_etcd_wait), kMin, 24 * kHour,
         "a member with a live daemon and a silent etcd goes after this"),
    time("rules.ghost_after", "", AT(rules.ghost_after), 5 * kS, kHour,
         "a dead learner goes, if its slot is of use"),
    time("rules.learner_patience", "", AT(rules.learner_patience), 10 * kS, 24 * kHour,
         "a learner without progress goes after this"),
    time("rules.unwell_dwell", "", AT(rules.unwell_dwell), kS, kMin,
         "abstain this long after a suspension or clock jump"),
    time("rules.void_after", "", AT(rules.void_after), 20 * kS, 10 * kMin,
         "an open decision without effect is void"),
    time("rules.lease_ttl", "", AT(rules.lease_ttl), 2 * kS, kMin,
         "of the remover's key. Shorter = faster takeover, more elections"),
    time("rules.campaign_step", "", AT(rules.campaign_step), 100 * kMs, 10 * kS,
         "rank i campaigns i steps later"),
    time("rules.call_deadline", "", AT(rules.call_deadline), kS, 30 * kS,
         "of a membership call; shorter than void_after"),
    time("rules.founding_step", "", AT(rules.founding_step), 500 * kMs, kMin,
         "rank i proposes i steps later"),
    time("rules.founding_patience", "", AT(rules.founding_patience), 10 * kS, kHour,
         "an uncommitted plan may then be replaced"),
    time("rules.identity_wait", "", AT(rules.identity_wait), 0, kMin,
         "before etcd starts: does another answer with our id?"),
    number("rules.history", "", AT(rules.history), 10, 1000, "closed decisions kept in etcd"),
    time("rules.best_copy_wait", "", AT(rules.best_copy_wait), 10 * kS, 24 * kHour,
         "without a proof, the best copy goes on when the others have been gone so long"),
    number("rules.repair_speedup", "", AT(rules.repair_speedup), 1, 10,
           "for tests: divides the waits before a repair"),

    time("gossip.probe_period", "", AT(gossip.probe_period), 50 * kMs, 10 * kS,
         "shorter = faster detection, more traffic"),
    number("gossip.probes_at_once", "", AT(gossip.probes_at_once), 1, 16,
           "members probed per period"),
    time("gossip.probe_timeout", "", AT(gossip.probe_timeout), 20 * kMs, 5 * kS,
         "then the indirect probes go out"),
    number("gossip.indirect_probes", "", AT(gossip.indirect_probes), 0, 9,
           "more = fewer false suspicions through one bad link"),
    time("gossip.suspicion_max", "", AT(gossip.suspicion_max), 200 * kMs, kMin,
         "time to refute, with one accuser"),
    time("gossip.suspicion_min", "", AT(gossip.suspicion_min), 200 * kMs, kMin,
         "time to refute, with many accusers"),
    time("gossip.sync_period", "", AT(gossip.sync_period), kS, 10 * kMin,
         "full-state exchange with one member"),
    time("gossip.seed_period", "", AT(gossip.seed_period), 200 * kMs, kMin,
         "listed but unknown addresses are contacted this often"),
    time("gossip.forget_after", "", AT(gossip.forget_after), kHour, 720 * kHour,
         "tombstones; longer than any partition"),
    time("gossip.late_timer", "", AT(gossip.late_timer), 50 * kMs, 10 * kS,
         "own timers later than this = ill health"),
    number("gossip.max_members", "", AT(gossip.max_members), 3, 4096, "bound"),
    number("gossip.max_rumors_per_message", "", AT(gossip.max_rumors_per_message), 1, 64, "bound"),
    number("gossip.max_link_rows_per_message", "", AT(gossip.max_link_rows_per_message), 1, 64,
           "bound"),
    number("gossip.max_seeds", "", AT(gossip.max_seeds), 1, 4096, "bound"),
    number("gossip.max_pending_probes", "", AT(gossip.max_pending_probes), 16, 65536, "bound"),
};

#undef AT

}  // namespace

std::span<const Row> table() {
  return kRows;
}

bool is_secret(const Row& row) {
  return row.kind == Kind::kPassword || row.kind == Kind::kSecrets;
}

}  // namespace fluxpg::daemon
