// What a node keeps on its volume, so that it stays in its cluster when
// POSTGRES_REPLICATION_PASSWORD changes.
#pragma once

#include <string>
#include <vector>

#include "supervisor/daemon/config/config.hpp"

namespace fluxpg::daemon {

struct KeptSecrets {
  std::string replication_password;  // that the database accepts
  std::vector<std::string> secrets;  // the active one is first; empty if CLUSTER_SECRET is set
  bool operator==(const KeptSecrets&) const = default;
};

std::string kept_secrets_path(const Settings& settings);
std::string kept_secrets_text(const KeptSecrets& kept);
// A missing or damaged file keeps nothing, so that the variables count.
KeptSecrets read_kept_secrets(const Settings& settings);
// Goes on with what is kept, and also accepts the new secret.
void continue_with(const KeptSecrets& kept, Settings& settings);

}  // namespace fluxpg::daemon
