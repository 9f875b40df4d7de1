#include "supervisor/daemon/routing/pool_rules.hpp"

#include <algorithm>

#include "base/ids.hpp"

namespace fluxpg::runtime {

namespace {

// A client may get a session that is already open, so this repeats PostgreSQL's checks at each login. It runs as the superuser in the
// client's database, whose owner controls the search path. It always returns a secret, if need be one that no password matches:
// without a row PgBouncer 1.24 accepts an empty password, and for NULL a fixed one.
constexpr const char* kAuthQuery =
    "SELECT $1::pg_catalog.name, coalesce((SELECT r.rolpassword FROM pg_catalog.pg_authid r, pg_catalog.pg_database d "
    "WHERE r.rolname OPERATOR(pg_catalog.=) $1 AND d.datname OPERATOR(pg_catalog.=) pg_catalog.current_database() "
    "AND r.rolcanlogin AND pg_catalog.starts_with(r.rolpassword, 'SCRAM-SHA-256$') "
    "AND (r.rolvaliduntil IS NULL OR r.rolvaliduntil OPERATOR(pg_catalog.>) pg_catalog.now()) "
    "AND d.datallowconn AND pg_catalog.has_database_privilege(r.oid, d.oid, 'CONNECT') "
    "AND (r.rolsuper OR r.rolconnlimit OPERATOR(pg_catalog.<>) 0 AND d.datconnlimit OPERATOR(pg_catalog.<>) 0)), "
    "'SCRAM-SHA-256$4096:AAAAAAAAAAAAAAAAAAAAAA==$AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=:"
    "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=')";

// The timeouts for logins are longer than HAProxy's wait for a primary.
constexpr const char* kFixedPoolSettings = R"(listen_addr = 0.0.0.0
listen_backlog = 4096
unix_socket_dir = /var/run/postgresql
unix_socket_mode = 0700
admin_users = fluxpgd
auth_type = hba
auth_user = postgres
client_tls_sslmode = prefer
server_tls_sslmode = disable
pool_mode = transaction
max_client_conn = 5000
default_pool_size = 5
max_prepared_statements = 200
ignore_startup_parameters = extra_float_digits
server_login_retry = 0.1
server_connect_timeout = 40
client_login_timeout = 40
server_idle_timeout = 60
autodb_idle_timeout = 120
tcp_keepidle = 10
tcp_keepintvl = 3
tcp_keepcnt = 3
log_connections = 0
log_disconnections = 0
log_stats = 0
)";

std::string pool_access(const PoolInputs& in) {
  std::string text = "local pgbouncer fluxpgd trust\nhost all fluxpgd 0.0.0.0/0 reject\nhost fluxpg_logins all 0.0.0.0/0 reject\n";
  if (!in.anybody.empty()) text += "host all postgres " + in.anybody + "/32 reject\n";
  text += "host all postgres 127.0.0.0/8 scram-sha-256\n";
  for (const std::string& network : in.trusted_networks)
    text += "host all postgres " + network + (network.find('/') == std::string::npos ? "/32" : "") + " scram-sha-256\n";
  return text + "host all postgres 0.0.0.0/0 reject\nhost all all 0.0.0.0/0 scram-sha-256\n";
}

}  // namespace

std::map<std::string, std::string> pool_files(const PoolInputs& in) {
  const std::string directory = kPoolDirectory;
  std::string ini = "; Written by fluxpgd.\n[databases]\n";
  ini += "fluxpg_logins = host=/var/run/postgresql dbname=postgres port=" + std::to_string(in.postgres_port) + "\n";
  ini += "* = host=" + directory + " port=1" + (in.local_logins ? " auth_dbname=fluxpg_logins\n" : "\n");
  ini += "[pgbouncer]\nlisten_port = " + std::to_string(in.port) + "\n" + kFixedPoolSettings;
  ini += "auth_file = " + directory + "/users.txt\nauth_hba_file = " + directory + "/hba.conf\nauth_query = " + kAuthQuery + "\n";
  ini += "client_tls_cert_file = " + in.certificate + "\nclient_tls_key_file = " + in.key + "\n";
  return {{"hba.conf", pool_access(in)}, {"users.txt", "\"fluxpgd\" \"\"\n"}, {"pgbouncer.ini", ini}};
}

std::vector<std::uint64_t> sessions_of_pools(const std::vector<std::vector<std::string>>& rows) {
  constexpr std::size_t kActive = 6, kLogin = 12;  // the columns from sv_active to sv_login
  std::vector<std::uint64_t> sessions;
  for (const auto& row : rows) {
    std::uint64_t open = 0;
    for (std::size_t i = kActive; i <= kLogin && i < row.size(); ++i) open += number_from_decimal(row[i]).value_or(0);
    if (open != 0) sessions.push_back(open);
  }
  return sessions;
}

std::uint64_t pool_budget(std::uint64_t max_connections, std::uint64_t nodes) {
  constexpr std::uint64_t kLeastReserve = 12;  // more than superuser_reserved_connections
  const std::uint64_t reserve = std::min(max_connections, std::max(max_connections / 5, kLeastReserve));
  return std::clamp<std::uint64_t>((max_connections - reserve) / std::max<std::uint64_t>(nodes, 1), 1, 2000);
}

std::map<std::string, std::uint64_t> pool_limits(std::uint64_t budget, const std::vector<std::uint64_t>& sessions, bool drain) {
  constexpr std::uint64_t kQuiet = 2;  // sessions of a pool that needs no full share, such as the one for logins
  std::uint64_t all = 0, of_quiet = 0, busy = 0;
  for (const std::uint64_t open : sessions) {
    all += open;
    open > kQuiet ? ++busy : of_quiet += open;
  }
  // One share stays free for a pool that begins or grows, and for cancelling.
  const std::uint64_t size = std::max<std::uint64_t>((budget - std::min(of_quiet, budget)) / (std::max<std::uint64_t>(busy, 1) + 1), 1);
  // A busy session is never idle, so only the end of its lifetime makes room.
  const bool crowded = all >= budget || std::ranges::any_of(sessions, [size](std::uint64_t open) { return open > size + kQuiet; });
  const std::uint64_t lifetime = crowded ? 1 : 3600;
  return {{"default_pool_size", size}, {"server_lifetime", drain ? 0 : lifetime}};
}

}  // namespace fluxpg::runtime
