// Compares the roles' passwords with the variables, and changes them on the primary. It also keeps
// the roles of replication working.
#pragma once

#include "supervisor/daemon/postgres/sql_session.hpp"
#include "supervisor/daemon/postgres/variables/agreement.hpp"
#include "supervisor/daemon/postgres/variables/password_rules.hpp"

namespace fluxpg::daemon::variables {

class Passwords {
 public:
  explicit Passwords(const Context& context);
  // `changes`: see OwnServer.
  void look(const Census& census, std::uint64_t changes);
  void describe(supervisor::NodeStatus& status) const;
  // The replication password of this node's database; empty: not known.
  const std::string& accepted() const { return accepted_; }

 private:
  struct Entry {
    Account account;
    Stored role = Stored::kMissing;
    Stored record = Stored::kMissing;
    PasswordStep step = PasswordStep::kNone;
    ConditionTimer agreed = {};
    std::string waits_for = {};
    std::string error = {};
  };
  void read();
  void compare();
  void write();
  void mend_roles();
  Stored stored(const std::string& role, const std::string& password) const;

  const Context& context_;
  SqlSession session_;
  std::vector<Entry> entries_;
  std::map<std::string, std::string> verifiers_;  // by role; the empty name stands for POSTGRES_DB
  std::string accepted_;
  std::string role_faults_;                   // statements that mend them
  std::string lost_password_;                 // that of replication, if ALTER ROLE has replaced it
  std::map<std::string, std::string> given_;  // the verifiers that were put back, by role
  std::string roles_error_;
  std::uint64_t changes_ = 0;
  TimePoint read_at_{};
  bool writing_ = false;
  ConditionTimer runs_;
  bool set_up_ = false;  // the first start has had its time
};

}  // namespace fluxpg::daemon::variables
