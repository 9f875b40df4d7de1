// Decides when a role gets the password of its variable: on the primary, once all live nodes have
// the same value. It also keeps the roles of replication working.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/condition_timer.hpp"
#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/postgres/variables/agreement.hpp"

namespace fluxpg::supervisor {

using Stored = RolesSeen::Stored;
enum class PasswordStep : std::uint8_t {
  kNone,
  kWait,    // for the other nodes
  kRecord,  // only the record gets it
  kApply
};
PasswordStep password_step(Stored role, Stored record, bool agreed, bool of_replication);

class Passwords {
 public:
  struct Situation {
    const Agreement& agreement;
    bool holds_leader_key = false;
    std::uint64_t changes = 0;  // see ServerSeen
  };

  void take(const Now& now, const RolesSeen& seen);
  void take(const VariablesRead& own, const RolesChanged& changed, Effects& out);
  void tick(const Now& now, const VariablesRead& own, const Situation& situation, Effects& out);

  // That of this node's database; nullopt: not known.
  std::optional<ReplicationPassword> accepted() const { return seen_.accepted; }
  void describe(const VariablesRead& own, NodeStatus& status) const;

 private:
  struct Account {
    RolesSeen::Account stored;
    PasswordStep step = PasswordStep::kNone;
    ConditionTimer agreed;
    std::optional<std::string> error;

    bool is_due() const { return step == PasswordStep::kRecord || step == PasswordStep::kApply; }
  };

  void change_roles(bool mends, Effects& out) const;

  RolesSeen seen_;
  std::vector<Account> accounts_;
  std::string untold_;  // see Agreement
  std::optional<std::string> mending_error_;
  std::uint64_t changes_ = 0;  // at the last reading
  TimePoint read_at_{};        // kNever: a reading is under way
  ConditionTimer serves_;
  bool is_set_up_ = false;  // the first start has had its time
};

}  // namespace fluxpg::supervisor
