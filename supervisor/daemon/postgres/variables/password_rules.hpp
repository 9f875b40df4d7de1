// Decides when a role gets the password of its variable.
//
// A role without a login, the record, has the password that the variable had last. It tells a
// changed variable from ALTER ROLE.
// It is replicated and restored with the real password, and as well protected.
#pragma once

#include <string>
#include <vector>

#include "supervisor/daemon/config/config.hpp"

namespace fluxpg::daemon::variables {

struct Account {
  std::string variable;
  std::string password;
  std::vector<std::string> roles;
  std::string record;
};
// That of replication is first.
std::vector<Account> accounts_of(const Settings& settings);

enum class Stored : std::uint8_t {
  kMissing,
  kSame,
  kOther
};  // compared with the variable
enum class PasswordStep : std::uint8_t {
  kNone,
  kWait,
  kRecord,
  kApply
};
PasswordStep password_step(Stored role, Stored record, bool agreed, bool of_replication);

// One transaction. It has verifiers instead of the password.
std::string password_statements(const Account& account, PasswordStep step, Stored record);
// The same for statements that mend the roles of replication.
std::string own_transaction(const std::string& statements);
std::string new_password(const std::string& role, const std::string& verifier);
// Returns the statements that give the roles of replication what they need, apart from their
// password; empty: they have it.
std::string role_faults_query();

}  // namespace fluxpg::daemon::variables
