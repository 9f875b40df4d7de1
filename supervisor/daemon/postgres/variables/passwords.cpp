#include "supervisor/daemon/postgres/variables/passwords.hpp"

#include <algorithm>
#include <utility>

#include "supervisor/daemon/postgres/patroni_client.hpp"
#include "supervisor/daemon/postgres/variables/scram.hpp"

namespace fluxpg::daemon::variables {

namespace {

constexpr Duration kReadEvery = seconds(15);
constexpr Duration kReadWhileChanging = seconds(2);
// A daemon that has just started has not heard of all nodes.
constexpr Duration kAgreedFor = seconds(3);
constexpr Duration kSetUpWithin = seconds(30);
// The cast to `name` shortens a long name as CREATE ROLE did.
constexpr const char* kVerifiers =
    "SELECT CASE WHEN rolname = $1::text::name THEN $1::text ELSE rolname::text END, rolpassword "
    "FROM pg_authid "
    "WHERE rolname IN ('postgres', 'replicator', 'rewind', $1::text::name) OR starts_with(rolname, "
    "'fluxpg_last_') "
    "UNION ALL SELECT '', '' FROM pg_database WHERE datname = $2::text::name";

// False if PostgreSQL may have stored a normalised form, with which we cannot compare.
bool is_comparable(const std::string& password) {
  return std::ranges::all_of(password, [](char c) { return static_cast<unsigned char>(c) < 0x80; });
}

bool is_due(PasswordStep step) {
  return step == PasswordStep::kRecord || step == PasswordStep::kApply;
}

}  // namespace

Passwords::Passwords(const Context& context) : context_(context), session_(context) {
  for (Account& account : accounts_of(context.settings))
    entries_.push_back({std::move(account)});
}

void Passwords::look(const Census& census, std::uint64_t changes) {
  const TimePoint now = context_.now().boot;
  set_up_ = runs_.holds_for(census.self.serves() && !verifiers_.empty(), now, kSetUpWithin);
  bool due = false;
  bool changing = false;
  for (Entry& entry : entries_) {
    const bool agreed =
        entry.agreed.holds_for(census.agreed(entry.account.variable), now, kAgreedFor);
    entry.step = password_step(entry.role, entry.record, agreed, &entry == &entries_.front());
    entry.waits_for = census.untold();
    due = due || is_due(entry.step);
    changing = changing || entry.step != PasswordStep::kNone ||
               (entry.role == Stored::kMissing && !set_up_);
  }
  const bool mends = census.self.is_primary() && !(role_faults_.empty() && lost_password_.empty());
  due = due || mends;
  changing = changing || mends;
  if (!mends)
    roles_error_.clear();
  if (writing_ || session_.busy())
    return;
  if (!due && std::exchange(changes_, changes) != changes)
    return read();
  if (now - read_at_ >= (changing ? kReadWhileChanging : kReadEvery))
    return read();
  if (!due || !census.self.is_primary())
    return;
  // Patroni sets the passwords of a new or restored database before it takes the leader key.
  writing_ = true;
  PatroniClient(context_).ask_leadership([this](bool leads) {
    writing_ = false;
    if (leads)
      write();
  });
}

void Passwords::read() {
  session_.run({role_faults_query()},
               [this](const SqlResult& rows) { role_faults_ = rows ? rows->at(0).at(0) : ""; });
  session_.run({kVerifiers, {context_.settings.user, context_.settings.database}},
               [this](const SqlResult& rows) {
                 read_at_ = context_.now().boot;
                 std::map<std::string, std::string> found;
                 for (const auto& row : rows.value_or(SqlRows{}))
                   found[row[0]] = row[1];
                 if (found == verifiers_)
                   return;  // comparing is slow on purpose
                 verifiers_ = std::move(found);
                 compare();
               });
}

Stored Passwords::stored(const std::string& role, const std::string& password) const {
  if (!verifiers_.contains(role))
    return Stored::kMissing;
  return scram::matches(verifiers_.at(role), password) ? Stored::kSame : Stored::kOther;
}

void Passwords::compare() {
  for (Entry& entry : entries_) {
    entry.role = stored(entry.account.roles.front(), entry.account.password);
    entry.record = stored(entry.account.record, entry.account.password);
  }
  const Account& replication = entries_.front().account;
  const auto is_accepted = [&](const std::string& password) {
    return stored(replication.roles.front(), password) == Stored::kSame ||
           (!is_comparable(password) && stored(replication.record, password) == Stored::kSame);
  };
  const std::string& kept = context_.settings.kept_replication_password;
  accepted_ = is_accepted(replication.password) ? replication.password
              : is_accepted(kept)               ? kept
                                                : "";
  // A password that cannot be compared is put back once after each start of the daemon.
  lost_password_.clear();
  for (const std::string& password : {replication.password, kept}) {
    if (!lost_password_.empty() || stored(replication.record, password) != Stored::kSame)
      continue;
    for (const std::string& role : replication.roles) {
      const bool is_given = verifiers_.contains(role) && given_.contains(role) &&
                            given_.at(role) == verifiers_.at(role);
      if (!is_given && stored(role, password) != Stored::kSame)
        lost_password_ = password;
    }
  }
}

void Passwords::mend_roles() {
  std::string statements = role_faults_;
  if (!lost_password_.empty()) {
    for (const std::string& role : entries_.front().account.roles)
      statements += new_password(role, given_[role] = scram::for_login(lost_password_));
  }
  if (statements.empty())
    return;
  session_.run({own_transaction(statements)}, [this](const SqlResult& done) {
    roles_error_ = done ? "" : done.error().text;
    if (done)
      context_.log.write(Level::kWarning,
                         "The roles replicator and rewind have their password and rights again.");
  });
}

void Passwords::write() {
  mend_roles();
  for (Entry& entry : entries_) {
    if (!is_due(entry.step))
      continue;
    session_.run({password_statements(entry.account, entry.step, entry.record)},
                 [this, &entry, step = entry.step](const SqlResult& done) {
                   entry.error = done ? "" : done.error().text;
                   if (done && step == PasswordStep::kApply)
                     context_.log.write(Level::kInfo,
                                        "The new " + entry.account.variable + " is in effect.");
                 });
  }
  read();
}

void Passwords::describe(supervisor::NodeStatus& status) const {
  for (const Entry& entry : entries_) {
    const Account& account = entry.account;
    if (entry.step == PasswordStep::kApply && !entry.error.empty()) {
      status.add({"password-not-applied", "",
                  "the new " + account.variable + " cannot be applied: " + entry.error,
                  supervisor::Severity::kError, account.variable});
    } else if (entry.step == PasswordStep::kApply || entry.step == PasswordStep::kWait) {
      status.warn("password-not-applied", status.self_name,
                  "this node's " + account.variable + " is not in effect yet" +
                      (entry.waits_for.empty() ? "." : ": it waits for " + entry.waits_for + "."));
    } else if (entry.role == Stored::kOther && entry.record == Stored::kSame &&
               is_comparable(account.password) && &entry != &entries_.front()) {
      status.warn("password-differs", "",
                  "the role " + account.roles.front() + " has another password than " +
                      account.variable + ", and keeps it until that variable changes.");
    }
  }
  if (!roles_error_.empty())
    status.add({"roles-not-kept", "",
                "the roles of replication were changed, and cannot be restored: " + roles_error_});
  const auto missing = [&](const std::string& variable, const std::string& value,
                           const std::string& key) {
    if (set_up_ && !value.empty() && !verifiers_.empty() && !verifiers_.contains(key))
      status.warn("variable-unused", "",
                  variable + "=" + value +
                      " does not exist: only the first start of a cluster creates it.");
  };
  missing("POSTGRES_USER", context_.settings.user, context_.settings.user);
  missing("POSTGRES_DB", context_.settings.database, "");
}

}  // namespace fluxpg::daemon::variables
