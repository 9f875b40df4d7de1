// Keeps functions that the runtime will call later, at a time or when a descriptor is ready.
#pragma once

#include <functional>
#include <map>

#include "base/time.hpp"

namespace fluxpg::daemon {

class Timers {
 public:
  void at(TimePoint when, std::function<void()> what) { waiting_.emplace(when, std::move(what)); }
  TimePoint next() const { return waiting_.empty() ? kNever : waiting_.begin()->first; }
  // Runs everything that is due. Functions that are added meanwhile run in a later call.
  void run(TimePoint now) {
    std::multimap<TimePoint, std::function<void()>> due;
    while (!waiting_.empty() && waiting_.begin()->first <= now)
      due.insert(waiting_.extract(waiting_.begin()));
    for (auto& [when, what] : due)
      what();
  }

  struct Wait {
    short events = 0;  // of poll()
    std::function<void()> what;
  };
  // Calls `what` once, perhaps too early. Call forget() before the descriptor is closed.
  void when_ready(int descriptor, short events, std::function<void()> what) {
    waits_[descriptor] = {events, std::move(what)};
  }
  void forget(int descriptor) { waits_.erase(descriptor); }
  const std::map<int, Wait>& waits() const { return waits_; }
  void ready(int descriptor) {
    if (auto wait = waits_.extract(descriptor))
      wait.mapped().what();
  }

 private:
  std::map<int, Wait> waits_;
  std::multimap<TimePoint, std::function<void()>> waiting_;
};

}  // namespace fluxpg::daemon
