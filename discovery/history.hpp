// Reads what the Flux API shows of an app to everybody: its variables, and when it was registered.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/time.hpp"

namespace fluxpg::discovery {

struct Specification {
  std::string name;                    // as it was registered; empty: the answer has none
  std::vector<std::string> variables;  // NAME=VALUE of all components; none if they are encrypted
};
// `answer` is that of /apps/appspecifications.
Specification read_specification(const std::string& answer);

struct History {
  // Flux keeps each registration for ever. So without one, the answer is wrong or incomplete.
  std::optional<WallPoint> registered;
  std::vector<std::string> variables;  // of all specifications that the name has ever had
};
// `answer` is that of /apps/permanentmessages.
History read_history(const std::string& answer);

}  // namespace fluxpg::discovery
