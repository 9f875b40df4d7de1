// Tests POSTGRES_SETTINGS with a temporary PostgreSQL before their use.
#pragma once

#include <string>

#include "supervisor/daemon/os/context.hpp"
#include "supervisor/daemon/postgres/postgres_settings.hpp"

namespace fluxpg::runtime {

class SettingsCheck {
 public:
  explicit SettingsCheck(const Context& context) : context_(context) {}
  // The result arrives as PostgresSettingsChecked.
  void start();

 private:
  void end(const std::string& error);

  const Context& context_;
};

}  // namespace fluxpg::runtime
