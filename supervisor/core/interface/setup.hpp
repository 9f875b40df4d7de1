// What the agent and the runtime tell each other about the first set-up of the database.
#pragma once

#include <string>
#include <vector>

namespace fluxpg::supervisor {

// One step: the role and its database, or a file of /docker-entrypoint-initdb.d.
struct SetupStep {
  std::string name;
  std::string content = {};  // fingerprint of the file
  bool repeatable = false;   // may run again after an interruption
  bool operator==(const SetupStep&) const = default;
};

// The name of the RunSetupStep that ends the set-up. The database itself shows whether it has run,
// so etcd has no record of it.
inline constexpr const char* kAdmitClients = "admitting clients";

// The set-up is not over, so its files may still be corrected. SetupSeen tells of them.
struct ReadSetupFiles {};

// What this node's database and its folder of set-up files look like now.
struct SetupSeen {
  bool is_closed = false;    // PostgreSQL keeps clients out: see database/extension/creation.c
  bool is_restored = false;  // the database comes from a backup
  std::vector<SetupStep> steps = {};
};

}  // namespace fluxpg::supervisor
