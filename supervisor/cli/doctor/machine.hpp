// The checks that need no other node.
#pragma once

#include <optional>

#include "supervisor/cli/doctor/finding.hpp"
#include "supervisor/daemon/config/variables.hpp"

namespace fluxpg::doctor {

// Returns the settings, unless the daemon would refuse them.
std::optional<daemon::Settings> check_variables(const daemon::Variables& variables,
                                                const Tell& tell);
void check_volumes(const Tell& tell);
void check_backups(const Tell& tell);
// Also tells the problems that the daemon knows.
void check_daemon(const std::string& socket, const Tell& tell);

// What a command prints, with its errors. The command is a constant of this program.
struct Output {
  bool succeeded = false;
  std::string text;
};
Output output_of(const char* command);

}  // namespace fluxpg::doctor
