// Collects the new warnings and errors of some log files. It may wait for a disk.
#pragma once

#include <map>
#include <utility>

#include "base/time.hpp"
#include "supervisor/daemon/os/log_tail.hpp"
#include "supervisor/daemon/output/logs/entry.hpp"

namespace fluxpg::daemon::logs {

// Joins the lines of one log file into messages. No I/O.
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

// Decides which messages are shown, so that a flood neither fills the container's log nor hides
// another fault. No I/O.
class Throttle {
 public:
  // Until the repeats of a message are summed up; doubles while they go on.
  static constexpr Duration kFirstRest = minutes(1);
  static constexpr Duration kLongestRest = minutes(60);
  // A passing message is shown if it has come kOften times, and for so long.
  static constexpr Duration kPasses = seconds(30);
  static constexpr std::uint64_t kOften = 5;
  // Of PostgreSQL's messages that differ only in numbers.
  static constexpr std::size_t kVariants = 3;
  static constexpr std::size_t kMostKinds = 200;
  // For each program and level. Flux keeps 20 MB of a container's log, and this is less than 2 MB a
  // day.
  static constexpr double kBurstBytes = 24 << 10;
  static constexpr double kBytesPerSecond = 20;

  // True if the message is to be shown.
  bool admits(const Entry& entry, Routine routine, TimePoint now);
  // Tells what was not shown.
  std::vector<Entry> summaries(TimePoint now);

 private:
  struct Kind {
    Entry last;
    TimePoint since;
    TimePoint seen;
    Duration rest = kFirstRest;
    std::uint64_t repeats = 0;
    std::vector<std::string> shown = {};
  };
  struct Budget {
    Entry notice;
    TimePoint filled;
    double bytes = kBurstBytes;
    std::uint64_t dropped = 0;
    TimePoint drops_since = {};
  };
  bool pay(const Entry& entry, TimePoint now);

  std::map<std::string, Kind> kinds_;
  std::map<std::string, Budget> budgets_;
};

using LogFiles = std::map<std::string, std::string>;  // the path of each program's

class LogRelay {
 public:
  // `bookmarks` is a file, with which the next daemon neither repeats nor misses messages.
  LogRelay(std::string bookmarks, std::vector<std::string> secrets, Level least)
      : bookmarks_(std::move(bookmarks)), secrets_(std::move(secrets)), least_(least) {}
  std::vector<Entry> collect(const LogFiles& files, TimePoint now);

 private:
  struct Source {
    Assembler assembler;
    LogTail tail = {};
  };
  Source& source(const std::string& program);

  std::string bookmarks_;
  std::vector<std::string> secrets_;
  Level least_;
  std::map<std::string, Source> sources_;
  Throttle throttle_;
};

}  // namespace fluxpg::daemon::logs
