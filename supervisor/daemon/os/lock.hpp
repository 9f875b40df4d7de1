// Allows only one daemon per data directory, because two with the same id would vote twice.
#pragma once

#include <string>

#include "base/descriptor.hpp"
#include "base/expected.hpp"

namespace fluxpg::daemon {

class Lock {
 public:
  struct Refused {
    std::string sentence;
    // True: another process has it; false: the file could not be opened or locked.
    bool held = false;
  };
  // Held until the process ends.
  static Expected<Lock, Refused> take(const std::string& path);

 private:
  explicit Lock(Descriptor file) : file_(std::move(file)) {}
  Descriptor file_;
};

}  // namespace fluxpg::daemon
