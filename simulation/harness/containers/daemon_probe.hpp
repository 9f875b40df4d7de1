// Asks a node's fluxpgd for its status. The result is only what the daemon reports, not the truth.
#pragma once

#include <sys/types.h>

#include <map>
#include <optional>
#include <string>

#include "simulation/scenario/world.hpp"

namespace fluxpg::harness {

struct DaemonAnswer {
  scenario::Status status;
  std::chrono::steady_clock::time_point asked;  // the answer is not older
  std::string node_id;
  std::string name;
  bool leaves = false;
  // Address of a node -> "alive", "suspect", "dead" or "left".
  std::map<std::string, std::string> gossip;
};

// Uses the status socket in the container whose first process is `init`. Takes a second at most.
std::optional<DaemonAnswer> ask_daemon(pid_t init);

// The addresses of the enabled servers of that container's HAProxy, one on a line. Nullopt if it
// does not answer.
std::optional<std::string> ask_haproxy(pid_t init);

}  // namespace fluxpg::harness
