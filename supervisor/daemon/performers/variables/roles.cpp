#include "supervisor/daemon/performers/variables/roles.hpp"

#include <algorithm>

#include "supervisor/daemon/performers/variables/scram.hpp"

namespace fluxpg::daemon::variables {

using supervisor::ReplicationPassword;

namespace {

// The cast to `name` shortens a long name as CREATE ROLE did.
constexpr const char* kVerifiers =
    "SELECT CASE WHEN rolname = $1::text::name THEN $1::text ELSE rolname::text END, rolpassword "
    "FROM pg_authid "
    "WHERE rolname IN ('postgres', 'replicator', 'rewind', $1::text::name) OR starts_with(rolname, "
    "'fluxpg_last_') "
    "UNION ALL SELECT '', '' FROM pg_database WHERE datname = $2::text::name";

// Returns the statements that give the roles of replication what they need, apart from their
// password; empty: they have it.
constexpr const char* kRoleFaults = R"(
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

std::string between(char quote, const std::string& text) {
  std::string result(1, quote);
  for (const char c : text)
    result.append(c == quote ? 2 : 1, c);
  return result + quote;
}

std::string new_password(const std::string& role, const std::string& verifier) {
  return "ALTER ROLE " + between('"', role) + " PASSWORD " + between('\'', verifier) + "; ";
}

// The standbys may need this very change to connect.
std::string own_transaction(const std::string& statements) {
  return "SET LOCAL synchronous_commit = local; SET LOCAL lock_timeout = '3s'; SET LOCAL "
         "pg_stat_statements.track_utility = off; " +
         statements;
}

}  // namespace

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

void Roles::read() {
  session_.run({kRoleFaults},
               [this](const SqlResult& rows) { role_faults_ = rows ? rows->at(0).at(0) : ""; });
  session_.run({kVerifiers, {context_.settings.user, context_.settings.database}},
               [this](const SqlResult& rows) {
                 std::map<std::string, std::string> found;
                 for (const auto& row : rows.value_or(SqlRows{}))
                   found[row[0]] = row[1];
                 // Comparing is slow on purpose.
                 if (found != verifiers_) {
                   verifiers_ = std::move(found);
                   compare();
                 }
                 seen_.lacks_rights = !role_faults_.empty();
                 context_.feed(seen_);
               });
}

void Roles::compare() {
  seen_ = {};
  if (verifiers_.empty())
    return;
  for (const Account& account : accounts_)
    seen_.accounts.push_back({stored(account.roles.front(), account.password),
                              stored(account.record, account.password)});
  for (const auto which : {ReplicationPassword::kOfVariable, ReplicationPassword::kKept}) {
    const std::string& password = password_of(which, context_.settings);
    if (!seen_.accepted && !password.empty() && is_accepted(password))
      seen_.accepted = which;
    if (!seen_.lost && !password.empty() && is_lost(password))
      seen_.lost = which;
  }
  seen_.has_user = verifiers_.contains(context_.settings.user);
  seen_.has_database = verifiers_.contains("");
}

Roles::Stored Roles::stored(const std::string& role, const std::string& password) const {
  if (!verifiers_.contains(role))
    return Stored::kMissing;
  return scram::matches(verifiers_.at(role), password) ? Stored::kSame : Stored::kOther;
}

bool Roles::is_accepted(const std::string& password) const {
  const Account& replication = accounts_.front();
  return stored(replication.roles.front(), password) == Stored::kSame ||
         (!is_comparable(password) && stored(replication.record, password) == Stored::kSame);
}

// A password that cannot be compared is put back once after each start of the daemon.
bool Roles::is_lost(const std::string& password) const {
  const Account& replication = accounts_.front();
  const auto has_other = [&](const std::string& role) {
    const bool is_given = verifiers_.contains(role) && given_.contains(role) &&
                          given_.at(role) == verifiers_.at(role);
    return !is_given && stored(role, password) != Stored::kSame;
  };
  return stored(replication.record, password) == Stored::kSame &&
         std::ranges::any_of(replication.roles, has_other);
}

void Roles::handle(const supervisor::SetPassword& order) {
  change(password_statements(accounts_.at(order.account), order), order.account);
}

void Roles::handle(const supervisor::MendRoles& order) {
  std::string statements = role_faults_;
  if (order.password) {
    for (const std::string& role : accounts_.front().roles) {
      given_[role] = scram::for_login(password_of(*order.password, context_.settings));
      statements += new_password(role, given_[role]);
    }
  }
  change(own_transaction(statements), std::nullopt);
}

void Roles::change(const std::string& statements, std::optional<std::size_t> account) {
  session_.run({statements}, [this, account](const SqlResult& done) {
    context_.feed(
        supervisor::RolesChanged{account, done ? std::nullopt : std::optional(done.error().text)});
  });
}

}  // namespace fluxpg::daemon::variables
