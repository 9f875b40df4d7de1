// Joins the lines of one log file into messages. No I/O.
#pragma once

#include <utility>

#include "supervisor/daemon/output/logs/entry.hpp"

namespace fluxpg::daemon::logs {

class Assembler {
 public:
  // A longer message loses its middle, because a traceback ends with its cause.
  static constexpr std::size_t kMostLines = 100;

  explicit Assembler(std::string owner) : owner_(std::move(owner)) {}
  // Returns the previous message if this line begins a new one.
  std::optional<Entry> take(const std::string& whole_line);
  // Call it after each reading of the file. Returns the last message if no line has come since the
  // previous call.
  std::optional<Entry> pause();

 private:
  bool continues(const std::string& line) const;
  void append(const std::string& line);

  std::string owner_;
  std::optional<Entry> open_;
  bool grown_ = false;
  bool in_trace_ = false;  // all lines without a format belong to the open message
};

}  // namespace fluxpg::daemon::logs
