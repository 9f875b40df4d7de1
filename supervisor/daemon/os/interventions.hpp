// What the performers have done to a user's sessions and data, until the journal takes it out.
#pragma once

#include <string>
#include <vector>

namespace fluxpg::daemon {

// Each sentence follows the node's name.
struct Interventions {
  std::vector<std::string> cancels;  // of a query or a session
  std::vector<std::string> losses;   // of a way back
};

}  // namespace fluxpg::daemon
