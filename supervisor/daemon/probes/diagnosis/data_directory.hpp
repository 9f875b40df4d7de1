// Checks the two files without which Patroni does not even try to start PostgreSQL, so that no log
// would name the cause.
#pragma once

#include "supervisor/daemon/os/context.hpp"
#include "supervisor/daemon/probes/diagnosis/symptom.hpp"

namespace fluxpg::daemon {

struct DataDirectory {
  bool has_database = false;  // false also while it is being created or cloned
  std::string system_id;      // empty: the control file is missing or damaged
  std::optional<Symptom> symptom;
};

class DataDirectoryCheck {
 public:
  explicit DataDirectoryCheck(const Context& context) : context_(context) {}
  // pg_controldata judges the control file in the background, because its layout depends on the
  // major version. So its damage shows only in a later call.
  DataDirectory inspect();

 private:
  bool is_damaged(const std::string& control);

  const Context& context_;
  bool asks_ = false;
  std::optional<std::string> judged_;  // the content of the control file that has a verdict
  bool is_damaged_ = false;
};

}  // namespace fluxpg::daemon
