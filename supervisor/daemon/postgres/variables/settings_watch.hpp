// Sees POSTGRES_SETTINGS through: asks the agent for the restarts that it needs, and names what
// overrides it.
#pragma once

#include <set>

#include "supervisor/daemon/config/postgres_settings.hpp"
#include "supervisor/daemon/os/background_task.hpp"
#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/postgres/sql_session.hpp"
#include "supervisor/daemon/postgres/variables/agreement.hpp"

namespace fluxpg::daemon::variables {

// The wanted settings that PostgreSQL's files do not end with. A row has a name and its value.
std::set<std::string> overridden(const PostgresSettings& wanted, const SqlRows& in_files);
// The settings in Patroni's configuration that still have the value which they had in a
// postgresql.auto.conf: see database/patroni/fluxpg_patroni/auto_conf.py. Nobody has chosen a time
// for their restart.
std::set<std::string> moved_settings(const std::string& patroni_config);

class SettingsWatch {
 public:
  explicit SettingsWatch(const Surroundings& surroundings);
  void look(const Census& census, const supervisor::NodeStatus& status);
  void describe(supervisor::NodeStatus& status) const;
  const PostgresSettings& wanted() const { return wanted_; }

 private:
  void read();
  void take(const SqlRows& in_files, const std::set<std::string>& pending_restarts);
  void keep_names(const std::set<std::string>& names);

  const Surroundings& around_;
  SqlSession session_;
  BackgroundTask moved_task_;
  PostgresSettings wanted_;
  // Also those of the previous value, because taking one out can need a restart.
  std::set<std::string> names_;
  std::set<std::string> moved_, overridden_;
  std::string pending_;  // names, with commas
  ConditionTimer agreed_, restart_due_;
  // The remover raises the limits of replication that an older release has left low.
  bool is_large_ = false;
  bool settled_ = false;  // Patroni has had the time to write the wanted values
  TimePoint next_read_{}, next_moved_{};
};

}  // namespace fluxpg::daemon::variables
