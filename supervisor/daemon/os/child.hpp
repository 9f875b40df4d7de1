// Runs another program without blocking the daemon.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "supervisor/daemon/os/context.hpp"
#include "supervisor/daemon/os/files.hpp"

namespace fluxpg::daemon {

struct Child {
  std::vector<std::string> command;
  std::string output;  // file to which its output is appended
  Duration deadline{};
  // NAME=VALUE, in addition to a PATH. fluxpgd's own environment is not passed on, because it has
  // passwords.
  std::vector<std::string> environment = {};
};

// `done` gets an error if the program cannot start, fails, or exceeds its deadline. In the last
// case it is killed, but may outlive the call of `done` for as long as it waits for a disk.
void run_child(const Context& context, const Child& child, std::function<void(Done)> done);

}  // namespace fluxpg::daemon
