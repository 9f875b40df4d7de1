#include "supervisor/daemon/postgres/password_rules.hpp"

#include "supervisor/daemon/postgres/scram.hpp"

namespace fluxpg::runtime::variables {

namespace {

std::string between(char quote, const std::string& text) {
  std::string result(1, quote);
  for (const char c : text) result.append(c == quote ? 2 : 1, c);
  return result + quote;
}

std::string alter(const std::string& role, const std::string& verifier) {
  return "ALTER ROLE " + between('"', role) + " PASSWORD " + between('\'', verifier) + "; ";
}

}  // namespace

std::vector<Account> accounts_of(const Settings& s) {
  std::vector<Account> accounts{
      {"POSTGRES_REPLICATION_PASSWORD", s.replication_password, {"replicator", "rewind"}, "fluxpg_last_replication_password"},
      {"POSTGRES_SUPERUSER_PASSWORD", s.superuser_password, {"postgres"}, "fluxpg_last_superuser_password"}};
  const bool ordinary = !s.user.empty() && s.user != "postgres" && s.user != "replicator" && s.user != "rewind";
  if (ordinary && !s.user_password.empty()) accounts.push_back({"POSTGRES_PASSWORD", s.user_password, {s.user}, "fluxpg_last_password"});
  return accounts;
}

PasswordStep password_step(Stored role, Stored record, bool agreed, bool of_replication) {
  if (role == Stored::kMissing || record == Stored::kSame) return PasswordStep::kNone;
  if (role == Stored::kSame && record == Stored::kMissing) return PasswordStep::kRecord;
  if (!agreed) return PasswordStep::kWait;
  // Without a record the role's password may be an operator's. But replication works only with that of the variable.
  return record == Stored::kOther || of_replication ? PasswordStep::kApply : PasswordStep::kRecord;
}

std::string password_statements(const Account& account, PasswordStep step, Stored record) {
  // The standbys may need this very change to connect.
  std::string sql =
      "SET LOCAL synchronous_commit = local; SET LOCAL lock_timeout = '3s'; SET LOCAL pg_stat_statements.track_utility = off; ";
  if (record == Stored::kMissing) sql += "CREATE ROLE " + account.record + " NOLOGIN; ";
  if (step == PasswordStep::kApply) {
    for (const std::string& role : account.roles) sql += alter(role, scram::for_login(account.password));
  }
  return sql + alter(account.record, scram::of_bytes(account.password));
}

}  // namespace fluxpg::runtime::variables
