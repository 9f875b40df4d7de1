// Makes changed variables take effect in a running cluster, or says in `status` why they do not.
#pragma once

#include <optional>

#include "supervisor/core/postgres/maintenance/maintenance.hpp"
#include "supervisor/core/postgres/variables/passwords.hpp"
#include "supervisor/core/postgres/variables/secret_change.hpp"

namespace fluxpg::supervisor {

class VariableChanges {
 public:
  // Both must outlive this object. `work` is asked for the restarts.
  VariableChanges(const ClusterView& view, Maintenance& work) : view_(&view), work_(&work) {}

  void take(const VariablesRead& read) { own_ = read; }
  void take(const Now& now, const RolesSeen& seen) { passwords_.take(now, seen); }
  void take(const RolesChanged& changed, Effects& out) { passwords_.take(*own_, changed, out); }
  void take(const Now& now, const SettingsSeen& seen);

  // The view must have it before tick().
  std::optional<VariablesReport> report() const;
  // Call it once a second. `changes`: see ServerSeen.
  void tick(const Now& now, const Observation& observed, std::uint64_t changes, Effects& out);
  void describe(NodeStatus& status) const;

 private:
  void apply_settings(const Now& now, const Observation& observed, Effects& out);
  void follow_replication_password(Effects& out);
  void change_secret(const Now& now, const Observation& observed, Effects& out);

  const ClusterView* view_;
  Maintenance* work_;
  std::optional<VariablesRead> own_;
  Agreement agreement_;  // as of the last tick
  Passwords passwords_;

  SettingsSeen settings_;
  ConditionTimer settings_agreed_;
  ConditionTimer restart_due_;
  bool settings_have_settled_ = false;  // Patroni has had the time to write the wanted values
  TimePoint reads_settings_at_{};

  std::optional<ReplicationPassword> in_use_;
  SecretStep step_;
  ConditionTimer step_due_;
};

}  // namespace fluxpg::supervisor
