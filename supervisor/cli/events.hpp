// `fluxpgctl events`: shows the nodes' journals as one.
#pragma once

#include <optional>
#include <string>

#include "supervisor/cli/all_nodes.hpp"
#include "supervisor/daemon/output/status/timeline.hpp"

namespace fluxpg::cli {

// Reads "90s", "30m", "12h", "7d", "2w", or a sum such as "1h30m".
std::optional<Duration> age_from_text(std::string_view text);

// `since` is empty for all events. Returns the exit code.
int show_events(const Target& target, const std::string& since, bool json);

}  // namespace fluxpg::cli
