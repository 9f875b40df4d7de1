// `fluxpgctl logs`: prints the logs of this node's programs in the order of their times.
#pragma once

#include <string>

namespace fluxpg::cli {

struct LogsRequest {
  std::string program;  // empty: all
  std::string since;    // such as "30m"; empty: the last lines
  bool follows = false;
  bool json = false;
};

// Returns the exit code.
int show_logs(const LogsRequest& request);

}  // namespace fluxpg::cli
