#include "supervisor/core/postgres/variables/passwords.hpp"

namespace fluxpg::supervisor {

namespace {
constexpr Duration kRolesAreReadEvery = seconds(15);
constexpr Duration kChangingRolesAreReadEvery = seconds(2);
// A daemon that has just started has not heard of all nodes.
constexpr Duration kAgreedFor = seconds(3);
constexpr Duration kSetUpWithin = seconds(30);
}  // namespace

PasswordStep password_step(Stored role, Stored record, bool agreed, bool of_replication) {
  if (role == Stored::kMissing || record == Stored::kSame)
    return PasswordStep::kNone;
  if (role == Stored::kSame && record == Stored::kMissing)
    return PasswordStep::kRecord;
  if (!agreed)
    return PasswordStep::kWait;
  // Without a record the role's password may be an operator's. But replication works only with that
  // of the variable.
  return record == Stored::kOther || of_replication ? PasswordStep::kApply : PasswordStep::kRecord;
}

void Passwords::take(const Now& now, const RolesSeen& seen) {
  seen_ = seen;
  read_at_ = now.boot;
}

void Passwords::take(const VariablesRead& own, const RolesChanged& changed, Effects& out) {
  if (!changed.account) {
    mending_error_ = changed.error;
    if (!changed.error)
      out.warn("The roles replicator and rewind have their password and rights again.");
    return;
  }
  Account& account = accounts_.at(*changed.account);
  account.error = changed.error;
  if (!changed.error && account.step == PasswordStep::kApply)
    out.info("The new " + own.accounts.at(*changed.account).variable + " is in effect.");
}

void Passwords::tick(const Now& now, const VariablesRead& own, const Situation& situation,
                     Effects& out) {
  const Agreement& agreement = situation.agreement;
  is_set_up_ =
      serves_.holds_for(agreement.self.serves && !seen_.accounts.empty(), now.boot, kSetUpWithin);
  untold_ = agreement.untold();
  const bool mends = agreement.self.is_primary && (seen_.lacks_rights || seen_.lost);
  if (!mends)
    mending_error_.reset();

  bool is_due = mends;
  bool is_changing = mends;
  accounts_.resize(own.accounts.size());
  for (std::size_t i = 0; i < accounts_.size(); ++i) {
    Account& account = accounts_[i];
    account.stored = seen_.accounts.empty() ? RolesSeen::Account{} : seen_.accounts.at(i);
    const bool agreed =
        account.agreed.holds_for(agreement.agreed(own.accounts[i].variable), now.boot, kAgreedFor);
    account.step = password_step(account.stored.role, account.stored.record, agreed, i == 0);
    const bool may_be_created = account.stored.role == Stored::kMissing && !is_set_up_;
    is_due = is_due || account.is_due();
    is_changing = is_changing || account.step != PasswordStep::kNone || may_be_created;
  }
  if (read_at_ == kNever)
    return;

  const bool is_outdated =
      now.boot - read_at_ >= (is_changing ? kChangingRolesAreReadEvery : kRolesAreReadEvery);
  // Patroni sets the passwords of a new or restored database before it takes the leader key.
  const bool writes =
      is_due && !is_outdated && agreement.self.is_primary && situation.holds_leader_key;
  if (writes)
    change_roles(mends, out);
  if (writes || is_outdated || situation.changes != changes_) {
    changes_ = situation.changes;
    read_at_ = kNever;
    out.push(ReadRoles{});
  }
}

void Passwords::change_roles(bool mends, Effects& out) const {
  if (mends)
    out.push(MendRoles{seen_.lost});
  for (std::size_t i = 0; i < accounts_.size(); ++i) {
    const Account& account = accounts_[i];
    if (account.is_due())
      out.push(SetPassword{i, account.step == PasswordStep::kApply,
                           account.stored.record != Stored::kMissing});
  }
}

void Passwords::describe(const VariablesRead& own, NodeStatus& status) const {
  for (std::size_t i = 0; i < accounts_.size(); ++i) {
    const Account& account = accounts_[i];
    const std::string& variable = own.accounts[i].variable;
    const bool was_altered =
        account.stored.role == Stored::kOther && account.stored.record == Stored::kSame;
    if (account.step == PasswordStep::kApply && account.error) {
      status.add({"password-not-applied", "",
                  "the new " + variable + " cannot be applied: " + *account.error, Severity::kError,
                  variable});
    } else if (account.step == PasswordStep::kApply || account.step == PasswordStep::kWait) {
      status.warn("password-not-applied", status.self_name,
                  "this node's " + variable + " is not in effect yet" +
                      (untold_.empty() ? "." : ": it waits for " + untold_ + "."));
    } else if (was_altered && own.accounts[i].is_comparable && i != 0) {
      status.warn("password-differs", "",
                  "the role " + own.accounts[i].role + " has another password than " + variable +
                      ", and keeps it until that variable changes.");
    }
  }
  if (mending_error_)
    status.add(
        {"roles-not-kept", "",
         "the roles of replication were changed, and cannot be restored: " + *mending_error_});
  if (!is_set_up_ || seen_.accounts.empty())
    return;
  const std::string is_missing = " does not exist: only the first start of a cluster creates it.";
  if (!own.user.empty() && !seen_.has_user)
    status.warn("variable-unused", "", "POSTGRES_USER=" + own.user + is_missing);
  if (!own.database.empty() && !seen_.has_database)
    status.warn("variable-unused", "", "POSTGRES_DB=" + own.database + is_missing);
}

}  // namespace fluxpg::supervisor
