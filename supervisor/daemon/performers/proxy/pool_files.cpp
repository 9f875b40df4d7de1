#include "supervisor/daemon/performers/proxy/pool_files.hpp"

namespace fluxpg::daemon {

namespace {

// Always returns a secret: without a row PgBouncer 1.24 accepts an empty password, and for NULL a
// fixed one. A role that cannot log in gets one that no password matches, with a salt that does not
// give this away. The module checks the rest: see database/extension/pool/logins.c, also for
// fluxpg.login. The third column is the role's CONNECTION LIMIT.
// A user may own objects in this database, and control its search path.
constexpr const char* kAuthQuery =
    "SELECT $1::pg_catalog.name, secret, "
    "(SELECT rolconnlimit FROM pg_catalog.pg_authid WHERE rolname OPERATOR(pg_catalog.=) $1 AND "
    "NOT rolsuper) FROM (SELECT coalesce("
    "(SELECT rolpassword FROM pg_catalog.pg_authid WHERE rolname OPERATOR(pg_catalog.=) $1 AND "
    "rolcanlogin "
    "AND pg_catalog.starts_with(rolpassword, 'SCRAM-SHA-256$') "
    "AND (rolvaliduntil IS NULL OR rolvaliduntil OPERATOR(pg_catalog.>) pg_catalog.now()) "
    "AND (rolsuper OR rolconnlimit OPERATOR(pg_catalog.<>) 0)), "
    "pg_catalog.format('SCRAM-SHA-256$4096:%s$%2$s=:%2$s=', "
    "pg_catalog.encode(pg_catalog.decode(pg_catalog.md5(pg_catalog.concat($1, "
    "(SELECT rolpassword FROM pg_catalog.pg_authid WHERE rolname OPERATOR(pg_catalog.=) "
    "'postgres'))), 'hex'), 'base64'), "
    "pg_catalog.repeat('A', 43))) AS secret OFFSET 0) AS found "
    "WHERE pg_catalog.set_config('fluxpg.login', pg_catalog.md5(secret), true) IS NOT NULL";

// max_sessions limits all pools together. A login at the primary has no timeout, because HAProxy
// lets it wait for one.
constexpr const char* kFixedPoolSettings = R"(listen_addr = 0.0.0.0
listen_backlog = 4096
unix_socket_mode = 0700
admin_users = fluxpgd
auth_type = hba
client_tls_sslmode = prefer
server_tls_sslmode = disable
pool_mode = transaction
max_client_conn = 5000
default_pool_size = 2000
keep_sessions = 1
server_login_retry = 0.1
server_connect_timeout = 0
client_login_timeout = 40
server_check_query =
server_idle_timeout = 60
autodb_idle_timeout = 120
tcp_keepidle = 6
tcp_keepintvl = 2
tcp_keepcnt = 5
log_connections = 0
log_disconnections = 0
log_stats = 0
)";

std::string pool_access(const PoolInputs& in) {
  std::string text =
      "local pgbouncer fluxpgd trust\nhost all fluxpgd,fluxpg_pool 0.0.0.0/0 reject\n"
      "host fluxpg_logins all 0.0.0.0/0 reject\n";
  for (const Trust::Rule& rule : in.superuser)
    text += "host all postgres " + rule.network + (rule.trusted ? " scram-sha-256\n" : " reject\n");
  for (const Trust::Rule& rule : in.without_tls)
    text += "hostnossl all all " + rule.network + (rule.trusted ? " scram-sha-256\n" : " reject\n");
  return text + "hostssl all all 0.0.0.0/0 scram-sha-256\n";
}

}  // namespace

std::map<std::string, std::string> pool_files(const PoolInputs& in) {
  const std::string directory = kPoolDirectory;
  const std::string host = in.mode.is_routed ? FLUXPG_ROUTER_RUN : directory;
  std::string ini = "; Written by fluxpgd.\n[databases]\n";
  // With a session that it must keep, PgBouncer tries again after a failure by itself, and not at
  // the cost of a client.
  ini += "fluxpg_logins = host=" + host +
         " port=2 dbname=postgres pool_size=8 user=fluxpg_pool min_pool_size=1\n";
  ini += "* = host=" + host + " port=1 auth_user=fluxpg_pool auth_dbname=fluxpg_logins\n";
  ini += "[pgbouncer]\nlisten_port = " + std::to_string(in.port) +
         "\nunix_socket_dir = " FLUXPG_POOL_CONSOLE "\n" + kFixedPoolSettings;
  ini += "auth_file = " + directory + "/users.txt\nauth_hba_file = " + directory +
         "/hba.conf\nauth_query = " + kAuthQuery + "\n";
  ini += "client_tls_cert_file = " + directory + "/server.crt\nclient_tls_key_file = " + directory +
         "/server.key\n";
  ini += "server_tls_cert_file = " + directory + "/node.crt\nserver_tls_key_file = " + directory +
         "/node.key\n";
  ini += "server_tls_ca_file = " + directory + "/ca.crt\n";
  ini += in.mode.is_routed ? "control_socket =\n" : "control_socket = " FLUXPG_POOL_CONTROL "\n";
  ini += "max_sessions = " + std::to_string(in.mode.sessions) + "\n";
  return {
      {"hba.conf", pool_access(in)}, {"users.txt", "\"fluxpgd\" \"\"\n"}, {"pgbouncer.ini", ini}};
}

}  // namespace fluxpg::daemon
