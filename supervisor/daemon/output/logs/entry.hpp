// Decides which messages of the other programs reach the container's log, and in which words.
#pragma once

#include "supervisor/daemon/clients/log_formats.hpp"

namespace fluxpg::daemon::logs {

enum class Routine : std::uint8_t {
  kNo,
  kPassing,  // a part of each start, stop or failover, and a fault only if it goes on
  kAlways,
};
Routine routine_of(const Entry& entry);

// Removes these secrets, all that looks like a password, and the values in SQL statements. Also
// shortens very long lines.
Entry censored(Entry entry, const std::vector<std::string>& secrets);
// Each line names time, level and program, so that grep finds all of a message. `now` stands in for
// a missing time.
std::vector<std::string> to_lines(const Entry& entry, const std::string& now);

}  // namespace fluxpg::daemon::logs
