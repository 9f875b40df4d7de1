// Checks the two files without which Patroni does not even try to start PostgreSQL, so that no log
// would name the cause.
#pragma once

#include "supervisor/daemon/health/symptom.hpp"

namespace fluxpg::daemon::health {

struct DataDirectory {
  bool has_database = false;  // false also while it is being created or cloned
  std::string system_id;      // empty: the control file is missing or damaged
  std::optional<Symptom> symptom;
};
DataDirectory inspect_data_directory(const std::string& path, std::uint32_t major_version);

}  // namespace fluxpg::daemon::health
