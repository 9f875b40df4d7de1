// Lets a new component take the place of an old server: the database that it imports, its
// variables, and what its clients must change. Each error is one sentence without a secret.
#pragma once

#include <string>
#include <vector>

#include "supervisor/cli/init/init.hpp"
#include "supervisor/cli/init/old_app.hpp"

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

// NAME=VALUE, as for --set. The user's own assignments come last, so they win.
Expected<std::vector<std::string>, std::string> assignments_of_successor(
    const OldSource& source, const std::vector<std::string>& own);

// Lines without a secret. They are computed from the final settings, so they also hold after --set.
std::string advice_for_successor(const OldSource& source, const daemon::Settings& settings);

}  // namespace fluxpg::init
