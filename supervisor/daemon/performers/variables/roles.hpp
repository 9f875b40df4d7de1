// Compares the roles' passwords with the variables, and changes them. One session does both, so a
// reading sees each earlier change.
#pragma once

#include <string>
#include <vector>

#include "supervisor/core/interface/variables.hpp"
#include "supervisor/daemon/clients/sql_session.hpp"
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

class Roles {
 public:
  explicit Roles(const Context& context) : context_(context) {}

  void read();
  void handle(const supervisor::SetPassword& order);
  void handle(const supervisor::MendRoles& order);

 private:
  using Stored = supervisor::RolesSeen::Stored;

  void compare();
  Stored stored(const std::string& role, const std::string& password) const;
  bool is_accepted(const std::string& password) const;
  bool is_lost(const std::string& password) const;
  void change(const std::string& statements, std::optional<std::size_t> account);

  const Context& context_;
  SqlSession session_{context_};
  const std::vector<Account> accounts_ = accounts_of(context_.settings);
  std::map<std::string, std::string> verifiers_;  // by role; the empty name stands for POSTGRES_DB
  supervisor::RolesSeen seen_;                    // what follows from them
  std::string role_faults_;                       // statements that mend them
  std::map<std::string, std::string> given_;      // the verifiers that were put back, by role
};

}  // namespace fluxpg::daemon::variables
