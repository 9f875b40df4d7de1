#include "supervisor/core/interface/agent_config.hpp"

namespace fluxpg::supervisor {

bool AgentConfig::may_create_database() const {
  return expected_database.empty() || fills_new_database;
}

}  // namespace fluxpg::supervisor
