// Shows the nodes' journals, for `events` and `watch`.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "supervisor/cli/all_nodes.hpp"
#include "supervisor/cli/verbs.hpp"
#include "supervisor/daemon/output/status/timeline.hpp"

namespace fluxpg::cli {

// Reads "90s", "30m", "12h", "7d", "2w", or a sum such as "1h30m".
std::optional<Duration> age_from_text(std::string_view text);

// `since` is empty for all events. Returns the exit code.
int show_events(const Target& target, const std::string& since, bool json);

// The events that `watch` cannot tell from two views. It tells the others itself.
class JournalNews {
 public:
  // The texts of those that are new since the first call.
  std::vector<std::string> fetch(const Ask& ask);

 private:
  daemon::timeline::Timeline timeline_{minutes(10)};
  std::vector<daemon::timeline::Event> shown_;
  std::int64_t began_ms_ = 0;
};

}  // namespace fluxpg::cli
