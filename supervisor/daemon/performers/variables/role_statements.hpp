// Writes the SQL that gives roles their passwords and rights.
#pragma once

#include <string>
#include <vector>

#include "supervisor/core/interface/variables.hpp"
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
// False if PostgreSQL may have stored a normalised form, with which we cannot compare.
bool is_comparable(const std::string& password);
const std::string& password_of(supervisor::ReplicationPassword which, const Settings& settings);

// One transaction. It has verifiers instead of the password.
std::string password_statements(const Account& account, const supervisor::SetPassword& order);
// The same for statements that mend the roles of replication.
std::string own_transaction(const std::string& statements);
std::string new_password(const std::string& role, const std::string& verifier);
// Returns the statements that give the roles of replication what they need, apart from their
// password; empty: they have it.
std::string role_faults_query();

}  // namespace fluxpg::daemon::variables
