// Finds out whether the settings of POSTGRES_SETTINGS work, which are overridden, and which wait
// for a restart.
#pragma once

#include <set>
#include <string>

#include "supervisor/daemon/clients/sql_session.hpp"
#include "supervisor/daemon/config/postgres_settings.hpp"
#include "supervisor/daemon/os/background_task.hpp"
#include "supervisor/daemon/os/context.hpp"

namespace fluxpg::daemon::variables {

// Tests them with a temporary PostgreSQL before their use. The result arrives as
// PostgresSettingsChecked.
void check_postgres_settings(const Context& context);

// The wanted settings that PostgreSQL's files do not end with. A row has a name and its value.
std::set<std::string> overridden(const PostgresSettings& wanted, const SqlRows& in_files);
// The settings in Patroni's configuration that still have the value which they had in a
// postgresql.auto.conf: see database/patroni/fluxpg_patroni/auto_conf.py. Nobody has chosen a time
// for their restart.
std::set<std::string> moved_settings(const std::string& patroni_config);

class SettingsWatch {
 public:
  explicit SettingsWatch(const Context& context);
  void read(const supervisor::ReadSettings& order);

 private:
  void ask_servers(const supervisor::ReadSettings& order);
  void take(const supervisor::ReadSettings& order, const SqlRows& in_files,
            const std::set<std::string>& pending_restarts);
  void keep_names(const std::set<std::string>& names);

  const Context& context_;
  SqlSession session_;
  BackgroundTask moved_task_;
  PostgresSettings wanted_;
  // Also those of the previous value, because taking one out can need a restart.
  std::set<std::string> names_;
  std::set<std::string> moved_;
  bool has_pending_ = false;
};

}  // namespace fluxpg::daemon::variables
