// Reads one message in the log of a program, in whatever format that program writes.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/text.hpp"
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

// Reads the first line of a message in the file of the program `owner`, which its children share.
// nullopt: it has no known format.
std::optional<Entry> read_head(const std::string& owner, const std::string& line);
// Judges a line without a format, such as the last words of a program.
Entry read_plain(const std::string& owner, const std::string& line);

}  // namespace fluxpg::daemon::logs
