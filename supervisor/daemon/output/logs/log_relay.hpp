// Collects the new warnings and errors of some log files. It may wait for a disk.
#pragma once

#include <map>

#include "supervisor/daemon/os/log_tail.hpp"
#include "supervisor/daemon/output/logs/assembler.hpp"
#include "supervisor/daemon/output/logs/throttle.hpp"

namespace fluxpg::daemon::logs {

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
