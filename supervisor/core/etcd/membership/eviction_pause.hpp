// Writes an operator's pause or resume of evictions to etcd, until etcd has stored it.
#pragma once

#include <cstdint>
#include <optional>

#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/interface/status.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

class EvictionPause {
 public:
  void request(const Now& now, const Observation& observed, bool paused);
  void tick(const Now& now, const Observation& observed, Effects& out);
  std::optional<Activity> doing() const;

 private:
  struct Request {
    bool paused = false;
    // The create revision of the pause that a resume ends. 0: there is none. nullopt: it was not
    // read yet.
    std::optional<std::int64_t> replaces;
    TimePoint at;
    TimePoint retry_at;
  };
  std::optional<Request> request_;
};

}  // namespace fluxpg::supervisor
