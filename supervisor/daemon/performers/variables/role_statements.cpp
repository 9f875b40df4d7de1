#include "supervisor/daemon/performers/variables/role_statements.hpp"

#include <algorithm>

#include "supervisor/daemon/performers/variables/scram.hpp"

namespace fluxpg::daemon::variables {

namespace {

std::string between(char quote, const std::string& text) {
  std::string result(1, quote);
  for (const char c : text)
    result.append(c == quote ? 2 : 1, c);
  return result + quote;
}

}  // namespace

std::string new_password(const std::string& role, const std::string& verifier) {
  return "ALTER ROLE " + between('"', role) + " PASSWORD " + between('\'', verifier) + "; ";
}

// The standbys may need this very change to connect.
std::string own_transaction(const std::string& statements) {
  return "SET LOCAL synchronous_commit = local; SET LOCAL lock_timeout = '3s'; SET LOCAL "
         "pg_stat_statements.track_utility = off; " +
         statements;
}

std::string role_faults_query() {
  return R"(
SELECT string_agg(cure, '; ' ORDER BY step) || '; '
FROM (VALUES ('replicator'), ('rewind')) own (name) LEFT JOIN pg_authid ON rolname = name, LATERAL (
  SELECT 1, 'CREATE ROLE ' || name WHERE oid IS NULL
  UNION ALL SELECT 2, format('ALTER ROLE %s LOGIN CONNECTION LIMIT -1 VALID UNTIL %L', name, 'infinity')
  WHERE NOT coalesce(rolcanlogin AND rolconnlimit = -1 AND coalesce(rolvaliduntil, 'infinity') = 'infinity', false)
  UNION ALL SELECT 2, 'ALTER ROLE replicator REPLICATION' WHERE name = 'replicator' AND rolreplication IS NOT TRUE
  UNION ALL SELECT 2, 'GRANT CONNECT ON DATABASE postgres TO ' || name WHERE has_database_privilege(oid, 'postgres', 'CONNECT') IS NOT TRUE
  UNION ALL SELECT 2, format('ALTER ROLE %s %s RESET ALL', name, (SELECT format('IN DATABASE %I', datname) FROM pg_database d WHERE d.oid = setdatabase))
  FROM pg_db_role_setting WHERE setrole = oid
  UNION ALL SELECT 2, format('GRANT EXECUTE ON FUNCTION %s TO rewind', needed)
  FROM unnest(ARRAY['pg_ls_dir(text, boolean, boolean)', 'pg_stat_file(text, boolean)', 'pg_read_binary_file(text)',
                    'pg_read_binary_file(text, bigint, bigint, boolean)']) needed
  WHERE name = 'rewind' AND has_function_privilege(oid, needed, 'EXECUTE') IS NOT TRUE) cures (step, cure))";
}

std::vector<Account> accounts_of(const Settings& s) {
  std::vector<Account> accounts{{"POSTGRES_REPLICATION_PASSWORD",
                                 s.replication_password,
                                 {"replicator", "rewind"},
                                 "fluxpg_last_replication_password"},
                                {"POSTGRES_SUPERUSER_PASSWORD",
                                 s.superuser_password,
                                 {"postgres"},
                                 "fluxpg_last_superuser_password"}};
  const bool ordinary =
      !s.user.empty() && s.user != "postgres" && s.user != "replicator" && s.user != "rewind";
  if (ordinary && !s.user_password.empty())
    accounts.push_back({"POSTGRES_PASSWORD", s.user_password, {s.user}, "fluxpg_last_password"});
  return accounts;
}

bool is_comparable(const std::string& password) {
  return std::ranges::all_of(password, [](char c) { return static_cast<unsigned char>(c) < 0x80; });
}

const std::string& password_of(supervisor::ReplicationPassword which, const Settings& s) {
  return which == supervisor::ReplicationPassword::kKept ? s.kept_replication_password
                                                         : s.replication_password;
}

std::string password_statements(const Account& account, const supervisor::SetPassword& order) {
  std::string sql;
  if (!order.has_record)
    sql += "CREATE ROLE " + account.record + " NOLOGIN; ";
  if (order.also_for_login) {
    for (const std::string& role : account.roles)
      sql += new_password(role, scram::for_login(account.password));
  }
  return own_transaction(sql + new_password(account.record, scram::of_bytes(account.password)));
}

}  // namespace fluxpg::daemon::variables
