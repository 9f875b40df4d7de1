// Tests POSTGRES_SETTINGS with a temporary PostgreSQL before their use.
#pragma once

#include <string>

#include "supervisor/daemon/config/postgres_settings.hpp"
#include "supervisor/daemon/os/context.hpp"

namespace fluxpg::daemon {

// The result arrives as PostgresSettingsChecked.
void check_postgres_settings(const Context& context);

}  // namespace fluxpg::daemon
