// Reads the environment for every program of the image: clean spellings, and NAME_FILE in place of
// NAME.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "supervisor/daemon/config/config.hpp"

namespace fluxpg::daemon {

using Variables = std::map<std::string, std::string>;

// Empty: not set. The error is one sentence without the value.
Expected<std::string, std::string> read_variable(const std::string& name,
                                                 const Environment& environment);
// Other programs' variables stay as they are. So does one with an error, which its reader then
// reports.
Variables clean_variables(const Variables& typed);
// Cleans the environment of this process, and returns it.
Variables clean_own_environment();
Environment environment_of(Variables variables);

// For a message. If "NAME: value" was typed, all up to an equals sign in the value counts as the
// name, and may be a secret.
std::string shown_variable(const std::string& name);
// One sentence for each variable that probably does not do what was meant.
std::vector<std::string> variable_warnings(const Variables& variables);

// All that fluxpg reads, except NAME_FILE and most of BACKUP_...
const std::vector<std::string>& variable_names();
bool is_verbatim_variable(const std::string& name);
bool may_come_from_file(const std::string& name);

}  // namespace fluxpg::daemon
