// Compares the roles' passwords with the variables, and changes them on the primary.
#pragma once

#include "supervisor/daemon/postgres/agreement.hpp"
#include "supervisor/daemon/postgres/password_rules.hpp"
#include "supervisor/daemon/postgres/sql_session.hpp"

namespace fluxpg::runtime::variables {

class Passwords {
 public:
  explicit Passwords(const Context& context);
  void look(const Census& census);
  void describe(supervisor::NodeStatus& status) const;
  // The replication password of this node's database; empty: not known.
  const std::string& accepted() const { return accepted_; }

 private:
  struct Entry {
    Account account;
    Stored role = Stored::kMissing;
    Stored record = Stored::kMissing;
    PasswordStep step = PasswordStep::kNone;
    Spell agreed = {};
    std::string waits_for = {};
    std::string error = {};
  };
  void read();
  void compare();
  void write();
  Stored stored(const std::string& role, const std::string& password) const;

  const Context& context_;
  SqlSession session_;
  std::vector<Entry> entries_;
  std::map<std::string, std::string> verifiers_;  // by role; the empty name stands for POSTGRES_DB
  std::string accepted_;
  TimePoint read_at_{};
  bool writing_ = false;
  Spell runs_;
  bool set_up_ = false;  // the first start has had its time
};

}  // namespace fluxpg::runtime::variables
