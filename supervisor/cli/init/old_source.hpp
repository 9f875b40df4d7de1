// Chooses the database of an old Flux app that a new cluster imports. Each error is one sentence
// without a secret.
#pragma once

#include <string>
#include <vector>

#include "supervisor/cli/init/init.hpp"
#include "supervisor/cli/init/old_logins.hpp"

namespace fluxpg::init {

struct OldSource {
  OldComponent server;
  std::string database;
  std::string url;                 // for IMPORT_FROM
  std::vector<OldLogin> logins;    // those that may use this database
  std::vector<std::string> notes;  // sentences about the choice, and about what stays behind
  bool is_public = true;           // anyone can read the old passwords
};

// Never guesses: an import of the wrong database succeeds, and its user then ends the app that has
// the data.
Expected<OldSource, std::string> find_old_source(const Request& request);

}  // namespace fluxpg::init
