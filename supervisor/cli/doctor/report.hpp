// The parts of `fluxpgctl doctor --report` that follow its findings. redaction.hpp says what they
// leave out.
#pragma once

#include <string>
#include <vector>

#include "supervisor/daemon/config/variables.hpp"

namespace fluxpg::doctor {

struct Section {
  std::string title;
  std::vector<std::string> lines;
};

Section versions();
// With `are_valid`, the daemon has accepted the variables.
Section names_of_variables(const daemon::Variables& variables, bool are_valid);
Section outline_of_status(const std::string& socket);
Section outline_of_events(const std::string& socket);
Section outline_of_log(const std::string& program);

}  // namespace fluxpg::doctor
