// Follows a log file that another program writes and rotates.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace fluxpg::daemon {

class LogTail {
 public:
  struct Position {
    std::uintmax_t inode = 0;
    std::uintmax_t offset = 0;
  };
  using Take = std::function<void(const std::string& line)>;

  // What the file contains now is history.
  void skip(const std::string& path);
  // The complete lines since the last call, or the last of them if there are very many. Another
  // path is read from its beginning.
  std::vector<std::string> read(const std::string& path);
  // The same for the last `most` bytes of a file. After a rotation, the rest of the earlier file
  // comes first.
  void follow(const std::string& path, std::uintmax_t most, const Take& take);

  Position position() const { return at_; }
  void resume(const Position& position) { at_ = position; }

 private:
  // Returns the beginning of an unfinished last line.
  std::string read_up_to(const std::string& path, std::uintmax_t size, std::uintmax_t most,
                         const Take& take);

  std::string path_;
  Position at_;
  std::string begun_;  // the unfinished line at the end of the rotated file
};

// The file to which PostgreSQL writes with `logging_collector`. Empty: it does not.
std::string collected_log(const std::string& data_dir);

}  // namespace fluxpg::daemon
