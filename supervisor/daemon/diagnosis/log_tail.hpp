// Follows a log file that another program writes and rotates.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace fluxpg::runtime {

class LogTail {
 public:
  // What the file contains now is history.
  void skip(const std::string& path);
  // The complete lines since the last call, or the last of them if there are very many. Another path is read from its beginning.
  std::vector<std::string> read(const std::string& path);

 private:
  std::string path_;
  std::uintmax_t offset_ = 0;
};

}  // namespace fluxpg::runtime
