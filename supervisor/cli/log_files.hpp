// Reads the log files of a node's programs.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "supervisor/daemon/os/log_tail.hpp"

namespace fluxpg::cli {

struct LogLine {
  std::string program;
  // Unix time. A line without a time has that of the line before it; 0: there is none.
  std::int64_t at_ms = 0;
  bool has_time = false;
  std::string text;
};

// The names by which `fluxpgctl logs` knows the programs.
const std::vector<std::string>& logging_programs();

// Reads the time with which a program begins a line. It takes a time zone that is no number for
// UTC.
std::optional<std::int64_t> time_of_log_line(const std::string& line);

// The folder of this node's database.
std::string data_directory_in_use();

class ProgramLog {
 public:
  // `folder` has the files of supervisord. With `logging_collector`, PostgreSQL also has one that
  // `data_dir` names.
  ProgramLog(std::string program, const std::string& folder, std::string data_dir);

  // The first call returns the last `most` bytes of the files, also of rotated ones. Each further
  // one returns what is new.
  std::vector<LogLine> read(std::uintmax_t most);

 private:
  std::string program_;
  std::string path_;
  std::string data_dir_;
  daemon::LogTail tail_;
  daemon::LogTail collected_;
  std::int64_t last_ms_ = 0;
  bool has_begun_ = false;
};

}  // namespace fluxpg::cli
