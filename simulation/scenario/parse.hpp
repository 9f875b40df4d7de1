// Reads a scenario from YAML. An error is one sentence that begins with FILE:LINE.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/expected.hpp"
#include "simulation/scenario/scenario.hpp"
#include "simulation/scenario/words.hpp"

namespace fluxpg::scenario {

// The names that a scenario may use. Without a list, names are not checked.
struct Known {
  std::vector<FaultWord> faults = fault_words();
  std::optional<std::vector<std::string>> mutants;
  std::optional<std::vector<std::string>> invariants;
};

Expected<Scenario, std::string> parse(const std::string& yaml, const std::string& file,
                                      const Known& known = {});
// Reads the file. An unreadable file gives the same kind of error.
Expected<Scenario, std::string> load(const std::string& file, const Known& known = {});

}  // namespace fluxpg::scenario
