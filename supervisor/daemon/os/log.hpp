// Writes the log to standard output and to a rotated file, and removes secrets from it.
#pragma once

#include <memory>
#include <string>
#include <vector>

namespace spdlog {
class logger;
}

namespace fluxpg::daemon {

enum class Level {
  kDebug,
  kInfo,
  kWarning,
  kError
};

class Log {
 public:
  // `level` is debug, info, warning or error. `file` may be empty. If it cannot be opened, standard
  // output says so.
  Log(const std::string& level, const std::string& file, std::vector<std::string> secrets);
  ~Log();
  Log(const Log&) = delete;
  Log& operator=(const Log&) = delete;

  void write(Level level, const std::string& text);

 private:
  std::vector<std::string> secrets_;
  std::unique_ptr<spdlog::logger> logger_;
};

// Replaces the secrets by ***. Very short secrets are kept, because they could be part of normal
// words.
std::string without_secrets(std::string text, const std::vector<std::string>& secrets);

}  // namespace fluxpg::daemon
