// Allows only one daemon per data directory, because two with the same id would vote twice.
#pragma once

#include <string>

#include "base/expected.hpp"

namespace fluxpg::runtime {

class Lock {
 public:
  struct Refused {
    std::string sentence;
    // True: another process has it; false: the file could not be opened or locked.
    bool held = false;
  };
  // Held until the process ends.
  static Expected<Lock, Refused> take(const std::string& path);
  Lock(Lock&& other) noexcept : fd_(other.fd_) { other.fd_ = -1; }
  Lock& operator=(Lock&&) = delete;
  ~Lock();

 private:
  explicit Lock(int fd) : fd_(fd) {}
  int fd_;
};

}  // namespace fluxpg::runtime
