#include "supervisor/daemon/proxy/pool_rules.hpp"

#include <algorithm>
#include <iomanip>
#include <sstream>

#include "base/ids.hpp"

namespace fluxpg::runtime {

namespace {

// Always returns a secret: without a row PgBouncer 1.24 accepts an empty password, and for NULL a fixed one. A role that cannot log in
// gets one that no password matches, with a salt that does not give this away. The module checks the rest: see
// docker/image/module/pool_logins.c, also for fluxpg.login. A user may own objects in this database, and control its search path.
constexpr const char* kAuthQuery =
    "SELECT $1::pg_catalog.name, secret FROM (SELECT coalesce("
    "(SELECT rolpassword FROM pg_catalog.pg_authid WHERE rolname OPERATOR(pg_catalog.=) $1 AND rolcanlogin "
    "AND pg_catalog.starts_with(rolpassword, 'SCRAM-SHA-256$') "
    "AND (rolvaliduntil IS NULL OR rolvaliduntil OPERATOR(pg_catalog.>) pg_catalog.now()) "
    "AND (rolsuper OR rolconnlimit OPERATOR(pg_catalog.<>) 0)), "
    "pg_catalog.format('SCRAM-SHA-256$4096:%s$%2$s=:%2$s=', pg_catalog.encode(pg_catalog.decode(pg_catalog.md5(pg_catalog.concat($1, "
    "(SELECT rolpassword FROM pg_catalog.pg_authid WHERE rolname OPERATOR(pg_catalog.=) 'postgres'))), 'hex'), 'base64'), "
    "pg_catalog.repeat('A', 43))) AS secret OFFSET 0) AS found "
    "WHERE pg_catalog.set_config('fluxpg.login', pg_catalog.md5(secret), true) IS NOT NULL";

// PgBouncer keeps the first five by itself. docker/image/module/pool_settings.c makes PostgreSQL report the others.
constexpr const char* kKeptSettings =
    "application_name,client_encoding,datestyle,standard_conforming_strings,timezone,bytea_output,check_function_bodies,"
    "client_min_messages,default_transaction_deferrable,default_transaction_isolation,extra_float_digits,fluxpg.login,fluxpg.read_only,"
    "idle_in_transaction_session_timeout,idle_session_timeout,intervalstyle,lock_timeout,role,row_security,search_path,statement_timeout,"
    "synchronous_commit,transaction_timeout,work_mem,xmloption";

// PgBouncer never gives up a login at the primary, because it would then refuse clients instead of letting them wait.
constexpr const char* kFixedPoolSettings = R"(listen_addr = 0.0.0.0
listen_backlog = 4096
unix_socket_mode = 0700
admin_users = fluxpgd
auth_type = hba
client_tls_sslmode = prefer
server_tls_sslmode = disable
pool_mode = transaction
max_client_conn = 5000
default_pool_size = 5
max_prepared_statements = 200
server_login_retry = 0.1
server_connect_timeout = 0
client_login_timeout = 40
server_idle_timeout = 60
autodb_idle_timeout = 120
tcp_keepidle = 6
tcp_keepintvl = 2
tcp_keepcnt = 5
log_connections = 0
log_disconnections = 0
log_stats = 0
)";

constexpr std::size_t kActiveColumn = 6, kLoginColumn = 12;  // of SHOW POOLS: sv_active and sv_login

std::string pool_access(const PoolInputs& in) {
  std::string text =
      "local pgbouncer fluxpgd trust\nhost all fluxpgd,fluxpg_pool 0.0.0.0/0 reject\n"
      "host fluxpg_logins,fluxpg_older_logins all 0.0.0.0/0 reject\n";
  for (const Trust::Rule& rule : in.superuser)
    text += "host all postgres " + rule.network + (rule.trusted ? " scram-sha-256\n" : " reject\n");
  return text + "host all all 0.0.0.0/0 scram-sha-256\n";
}

}  // namespace

std::string kept_settings() { return kKeptSettings; }

std::map<std::string, std::string> pool_files(const PoolInputs& in) {
  const std::string directory = kPoolDirectory;
  const std::string logins = " = host=" + directory + " port=2 dbname=postgres";
  std::string ini = "; Written by fluxpgd.\n[databases]\n";
  // With a session that it must keep, PgBouncer tries again after a failure by itself, and not at the cost of a client.
  ini += "fluxpg_logins" + logins + " user=fluxpg_pool min_pool_size=" + (in.older_nodes ? "0\n" : "1\n");
  ini += "fluxpg_older_logins" + logins + "\n";
  ini += "* = host=" + directory + " port=1 ";
  ini += in.older_nodes ? "auth_user=postgres auth_dbname=fluxpg_older_logins\n" : "auth_user=fluxpg_pool auth_dbname=fluxpg_logins\n";
  ini += "[pgbouncer]\nlisten_port = " + std::to_string(in.port) + "\nunix_socket_dir = " + directory + "/console\n" + kFixedPoolSettings;
  ini += "auth_file = " + directory + "/users.txt\nauth_hba_file = " + directory + "/hba.conf\nauth_query = " + kAuthQuery + "\n";
  ini += "client_tls_cert_file = " + directory + "/server.crt\nclient_tls_key_file = " + directory + "/server.key\n";
  ini += "track_extra_parameters = " + kept_settings() + "\n";
  return {{"hba.conf", pool_access(in)}, {"users.txt", "\"fluxpgd\" \"\"\n"}, {"pgbouncer.ini", ini}};
}

bool is_logging_in(const std::vector<std::vector<std::string>>& rows) {
  return std::ranges::any_of(rows, [](const auto& row) { return row.size() > kLoginColumn && row[kLoginColumn] != "0"; });
}

std::set<std::string> keep_used_databases(const std::vector<std::vector<std::string>>& pools,
                                          const std::vector<std::vector<std::string>>& databases) {
  constexpr std::size_t kActiveClients = 2, kWaitingClients = 3;
  std::set<std::string> unlisted, commands;
  for (const auto& row : pools) {
    if (row.size() > kWaitingClients && (row[kActiveClients] != "0" || row[kWaitingClients] != "0")) unlisted.insert(row[0]);
  }
  for (const auto& row : databases) {
    if (!row.empty()) unlisted.erase(row[0]);
  }
  for (const std::string& name : unlisted) {
    std::ostringstream command;
    command << "ENABLE " << std::quoted(name, '"', '"');
    commands.insert(command.str());
  }
  return commands;
}

std::vector<std::uint64_t> sessions_of_pools(const std::vector<std::vector<std::string>>& rows) {
  std::vector<std::uint64_t> sessions;
  for (const auto& row : rows) {
    std::uint64_t open = 0;
    for (std::size_t i = kActiveColumn; i <= kLoginColumn && i < row.size(); ++i) open += number_from_decimal(row[i]).value_or(0);
    if (open != 0) sessions.push_back(open);
  }
  return sessions;
}

std::uint64_t pool_budget(std::uint64_t max_connections, std::uint64_t nodes) {
  constexpr std::uint64_t kLeastReserve = 18;  // superuser_reserved_connections, and the sessions of Patroni and fluxpgd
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
