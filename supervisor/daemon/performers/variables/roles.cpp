#include "supervisor/daemon/performers/variables/roles.hpp"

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

}  // namespace

void Roles::read() {
  session_.run({role_faults_query()},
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
