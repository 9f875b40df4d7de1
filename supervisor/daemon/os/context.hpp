// Gives each part of the runtime the settings, log, clock, HTTP client, timers and agent's inbox.
#pragma once

#include <functional>
#include <string>

#include "base/http/client.hpp"
#include "supervisor/core/interface/action.hpp"
#include "supervisor/daemon/config/config.hpp"
#include "supervisor/daemon/os/log.hpp"
#include "supervisor/daemon/os/timers.hpp"

namespace fluxpg::daemon {

struct Context {
  const Settings& settings;
  Log& log;
  http::Client& http;
  Timers& timers;
  std::function<Now()> now;
  // Adds an input; the agent handles it after the current callback.
  std::function<void(supervisor::Input)> feed;

  void later(Duration wait, std::function<void()> what) const {
    timers.at(now().boot + wait, std::move(what));
  }
};

// Logs a problem once when it begins or changes, and once when it is over.
class Trouble {
 public:
  Trouble(Log& log, std::string over) : log_(log), over_(std::move(over)) {}
  void set(const std::string& sentence) {  // empty: no problem
    if (sentence == sentence_)
      return;
    log_.write(sentence.empty() ? Level::kInfo : Level::kWarning,
               sentence.empty() ? over_ : sentence);
    sentence_ = sentence;
  }
  const std::string& sentence() const { return sentence_; }

 private:
  Log& log_;
  std::string over_;
  std::string sentence_;
};

}  // namespace fluxpg::daemon
