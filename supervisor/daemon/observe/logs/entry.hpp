// One message in the log of another program, and the rules for reading, judging and showing it. No
// I/O.
#pragma once

#include <algorithm>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "supervisor/daemon/os/log.hpp"

namespace fluxpg::daemon::logs {

struct Entry {
  std::string program;
  Level level = Level::kInfo;
  std::string text = {};  // the first line, without time and level; PostgreSQL's keeps its severity
  std::string time = {};  // as in 2026-12-25T09:50:55.497; empty: the program wrote none
  std::vector<std::string> further = {};  // lines
  std::string severity = {};              // as the program calls the level
  std::string message = {};  // `text` without a severity, and of etcd's fields only with the error
};

inline bool opens_with(std::string_view text, std::initializer_list<std::string_view> any) {
  return std::ranges::any_of(any,
                             [text](std::string_view words) { return text.starts_with(words); });
}

inline bool mentions(std::string_view text, std::initializer_list<std::string_view> any) {
  return std::ranges::any_of(
      any, [text](std::string_view words) { return text.find(words) != std::string_view::npos; });
}

// Reads the first line of a message in the file of the program `owner`, which its children share.
// nullopt: it has no known format.
std::optional<Entry> read_head(const std::string& owner, const std::string& line);
// Judges a line without a format, such as the last words of a program.
Entry read_plain(const std::string& owner, const std::string& line);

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
