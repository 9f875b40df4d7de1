// Sees POSTGRES_SETTINGS through: asks the agent for the restarts that it needs, and names what
// overrides it.
#pragma once

#include <set>

#include "supervisor/daemon/config/postgres_settings.hpp"
#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/postgres/sql_session.hpp"
#include "supervisor/daemon/postgres/variables/agreement.hpp"

namespace fluxpg::daemon::variables {

// Maps each wanted setting that PostgreSQL's files do not end with to the reason. A row has the
// name, the value and the file.
std::map<std::string, std::string> overridden(const PostgresSettings& wanted,
                                              const SqlRows& in_files);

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
  PostgresSettings wanted_;
  // Also those of the previous value, because taking one out can need a restart.
  std::set<std::string> names_;
  std::map<std::string, std::string> overridden_;
  std::string pending_;  // names, with commas
  ConditionTimer agreed_, restart_due_;
  // The remover raises the limits of replication that an older release has left low.
  bool is_large_ = false;
  bool settled_ = false;  // Patroni has had the time to write the wanted values
  TimePoint next_read_{};
};

}  // namespace fluxpg::daemon::variables
