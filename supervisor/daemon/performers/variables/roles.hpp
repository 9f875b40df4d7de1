// Compares the roles' passwords with the variables, and changes them. One session does both, so a
// reading sees each earlier change.
#pragma once

#include "supervisor/daemon/clients/sql_session.hpp"
#include "supervisor/daemon/performers/variables/role_statements.hpp"

namespace fluxpg::daemon::variables {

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
