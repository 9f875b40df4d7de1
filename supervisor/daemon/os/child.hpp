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
  Duration deadline{};
  // NAME=VALUE, in addition to a PATH. fluxpgd's own environment is not passed on, because it has
  // passwords.
  std::vector<std::string> environment = {};
  std::string output = "/dev/null";  // the file to which its output is appended
};

// `done` gets an error if the program cannot start, fails, or exceeds its deadline. In the last
// case it is killed, but may outlive the call of `done` for as long as it waits for a disk.
void run_child(const Context& context, const Child& child, std::function<void(Done)> done);
// The same, but `done` also gets the output. That stays in memory, because a disk may be full.
void ask_child(const Context& context, Child child,
               std::function<void(const Done&, const std::string& output)> done);

}  // namespace fluxpg::daemon
