// Describes each fault in a few words for the page.
#pragma once

#include <string>
#include <vector>

namespace fluxpg::timeline {

// `fault` is a name from `fluxpg-sim list-faults`. `on` and `to` are names of nodes.
// For example, fault_text("host-cut-off", {"node-1"}, {}) is "node-1 cut off from all others". An
// unknown fault is shown by its name.
std::string fault_text(const std::string& fault, const std::vector<std::string>& on,
                       const std::vector<std::string>& to = {});

// Joins names, as in "node-0, node-1 and node-2".
std::string listed(const std::vector<std::string>& names);

}  // namespace fluxpg::timeline
