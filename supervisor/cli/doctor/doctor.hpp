// `fluxpgctl doctor`: tries each thing that a node needs, with or without its daemon, and names the
// cause and the cure of each failure.
#pragma once

#include <string>

namespace fluxpg::doctor {

struct Request {
  std::string socket;  // of the daemon
  bool reports = false;
  bool json = false;
  std::size_t width = 100;
};

// Ends the program, because a check may still hang. The exit code is 1 if a check has failed.
[[noreturn]] void run(const Request& request);

}  // namespace fluxpg::doctor
