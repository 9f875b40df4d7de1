// Reads a file once and keeps it up to date, without ever waiting for its disk.
#pragma once

#include <functional>
#include <string>

#include "supervisor/daemon/os/background_task.hpp"
#include "supervisor/daemon/os/context.hpp"

namespace fluxpg::daemon::events {

class KeptFile {
 public:
  struct Owner {
    // Gets an empty text for a missing file. Returns false if the file must stay as it is.
    std::function<bool(const std::string&)> load;
    std::function<std::string()> content;
  };
  KeptFile(const Context& context, std::string path, Owner owner);

  void changed() { changed_ = true; }
  void tick();

 private:
  void read();
  void write();

  const Context& context_;
  std::string path_;
  Owner owner_;
  BackgroundTask task_;
  Trouble trouble_;
  enum class State : std::uint8_t {
    kUnread,
    kBusy,
    kOpen,
    kForeign
  } state_ = State::kUnread;
  bool changed_ = false;
  TimePoint retry_at_{};
};

}  // namespace fluxpg::daemon::events
