// A context in which a test can run real programs. Its clock moves only when the test says so.
#pragma once

#include <chrono>
#include <functional>
#include <thread>

#include "supervisor/daemon/os/context.hpp"

namespace fluxpg::test {

struct Children {
  // Runs the timers until the condition is true. False if that takes a minute.
  bool until(const std::function<bool()>& condition, Duration step = milliseconds(1)) {
    const auto end = std::chrono::steady_clock::now() + std::chrono::minutes(1);
    while (!condition() && std::chrono::steady_clock::now() < end) {
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
      now.boot += step;
      timers.run(now.boot);
    }
    return condition();
  }
  bool until_idle() {
    return until([this] { return timers.next() == kNever; });
  }

  daemon::Settings settings;
  daemon::Log log{"error", "", {}};
  http::Client http;
  daemon::Timers timers;
  Now now{TimePoint(seconds(100)), SteadyPoint{}, WallPoint{}};
  daemon::Context context{settings, log, http, timers, [this] { return now; }, [](const supervisor::Input&) {}};
};

}  // namespace fluxpg::test
